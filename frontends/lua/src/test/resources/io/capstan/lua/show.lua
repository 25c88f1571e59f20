-- Follows a case on line 1, the function `case`, and shows its results or its error as one line.
local function show(value)
  if type(value) == 'string' then
    return '"' .. value:gsub('[^ -~]', function(c) return '\\' .. c:byte() end) .. '"'
  end
  if type(value) ~= 'table' then return tostring(value) end
  local entries = {}
  for k, v in pairs(value) do entries[#entries + 1] = show(k) .. '=' .. show(v) end
  table.sort(entries)
  return '{' .. table.concat(entries, ',') .. '}'
end

local function outcome(ok, ...)
  local values = {...}
  for i = 1, select('#', ...) do values[i] = show(values[i]) end
  return (ok and '(' or 'error(') .. table.concat(values, ', ') .. ')'
end

return outcome(pcall(case))

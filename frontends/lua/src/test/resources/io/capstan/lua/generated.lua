-- Generates a program for each seed up to `programs`, runs it, and returns a line with its source and results.
-- A program shows neither the order of pairs, nor an address, nor the sign of a NaN or zero.
local state
local function below(bound)
  state = state * 48271 % 2147483647
  return state % bound
end

-- <x> stands for one of the rules of x. Deep in a program it is one of the first three.
local rules = {
  i = {'1', '2', '3', '4', '5', '6', '7', '8', '9', '16', '17', '-1', '-2', '0'},
  n = {'<i>', 'a', 'b', '2.5', '1e15', '0x10', '(<n> + <n>)', '<n> - <n> * <n>', '(<n> / 7)', '(<n> % 3)', '(<n> % -2.5)', '(- <n> + 1)', '2 ^ <i>', '#<t>', '#(<s>)',
    'math.floor(<n>)', 'math.max(<n>, <n>)', 'math.fmod(<n>, 4)', '("1<i>" + 1)', '(tonumber(<s>, 16) or 1)', 'select("#", <l>)', 'table.maxn(<t>)', '(<c> and <n> or <n>)'},
  s = {'s', '"abc ab(1) 22"', '"a"', '""', '"Ff"', '(<s> .. <s>)', '(<s> .. <n> + 0)', '(<s>):sub(<i>, <i>)', '(<s>):upper()', '(<s>):reverse()', '(<s>):rep(2)', 'type(<v>)',
    '((<s>):gsub("<p>", "<r>", 3))', '((<s>):gsub("<p>", string.len))', '("%5.2f|%-4s|%g|%03d"):format(<n> + 0, <s>, <n> + 0, <i>)', '("%q"):format(<s>)'},
  p = {'a', '%a+', '.', '%d*', '(%w)', '[^a-b]-', '%b()', '()', '^<p>', '<p>$', '<p><p>', '(<p>)', '%f[%w]', '%s?', '(.)%1'},
  r = {'x', '%0%0', '%1', '%%', '%2'},
  c = {'true', 'a < b', 'false', '<n> <= <n>', '<s> > <s>', '<v> == <v>', 'not (<v>)', '(<c> or <c>)'},
  v = {'nil', '<i>', 'nil', '<n>', '<s>', '(<c>)', 't[<i>]', '(f(<l>))'},
  l = {'<v>', '<v>, <v>', '<v>, <v>, <v>', '<v>, <l>', '<v>, <v>, <l>', 'f(<l>)', 'unpack(<t>)', 'select(2, <l>)', '(<s>):find("<p>", <i>)', '(<s>):match("<p>")', '(<s>):byte(<i>, <i>)'},
  t = {'t', 'u', 't', '{<l>}', '{x = 1, [<i>] = <v>, <l>}', '{}'},
  x = {'out(<l>)', 't[<i>] = <v> out(#t)', 'u[<i>], u[<i>] = <l> out(#u)', 'a, b = <n>, <n>', 's = (<s>):sub(1, 20)', 't = <t>', 'u.y = <v>', '<x> <x>', 'out(<n>, <s>)',
    'table.insert(t, <v>)', 'table.insert(u, <i>, <v>)', 'out(table.remove(t, <i>))', 'out(table.remove(u))', 'if <c> then <x> elseif <c> then <x> else <x> end',
    'for b = <i>, <i>, 3 do t[b] = b <x> if <c> then break end end', 'for k, v in ipairs({<l>}) do out(k, v) end', 'repeat local a = <n> <x> until a',
    'do local b = <n> local function g(...) b = b + 1 return b, ... end out(g(<l>)) <x> out(g()) end', 'out((pcall(function() <x> error({}) end)))',
    'for w in (<s>):gmatch("<p>") do out(w) end', 'out(table.concat({<s>, <i>, <s>}, <s>))',
    'do local m = setmetatable({}, {__index = t, __newindex = u, __add = function(_, y) return y end, __call = rawequal}) m[<i>] = <v> out(m[<i>], m + (<v>), m(m)) end',
    'do local r = {} for k = 1, <i> + 9 do r[k] = k * <i> end table.sort(r, function(x, y) return x % 3 < y % 3 end) out(unpack(r)) end'},
}

local function expand(name, depth)
  local rule = rules[name][1 + below(depth > 3 and name ~= 'i' and 3 or #rules[name])]
  return (rule:gsub('<(%l)>', function(inner) return expand(inner, depth + 1) end))
end

local lines = {}
for seed = 1, programs do
  state = seed * 7919
  local source, shown = 'local out, f = ... local a, b, s, t, u = 1, 2, "hello", {1, 2, 3}, {}', {}
  for _ = 1, 12 do source = source .. ' ' .. expand('x', 0) .. ';' end
  local function out(...)
    for i = 1, select('#', ...) do shown[#shown + 1] = tostring((select(i, ...))) end
  end
  out((pcall(assert(loadstring(source)), out, function(...) return ... end)))
  lines[seed] = source .. ' ==> ' .. table.concat(shown, ' '):gsub('-nan', 'nan'):gsub('%-0%f[ ]', '0')
end
return table.concat(lines, '\n')

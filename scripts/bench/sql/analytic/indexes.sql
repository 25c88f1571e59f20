create index on offer (supplier_id);
create index on sale (buyer_id);
create index on item (part_id, supplier_id);

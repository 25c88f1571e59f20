-- Enums, domains, composite types, collations and citext.
CREATE EXTENSION citext;
CREATE TYPE mood AS ENUM ('sad', 'happy');
ALTER TYPE mood ADD VALUE 'so''so' BEFORE 'happy';
CREATE DOMAIN shop.price AS numeric(8, 2) DEFAULT 1 NOT NULL CONSTRAINT positive CHECK (VALUE > 0);
CREATE DOMAIN a_good_mood AS mood CHECK (VALUE <> 'sad');
CREATE COLLATION shop.german (provider = icu, locale = 'de-u-co-phonebk');
CREATE COLLATION any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
CREATE TYPE line_item AS (what text COLLATE shop.german, price shop.price, moods mood[]);
COMMENT ON TYPE mood IS 'How one feels';
COMMENT ON DOMAIN shop.price IS 'In euros';
COMMENT ON COLUMN line_item.what IS 'The product';

CREATE TABLE diary (
    mail citext PRIMARY KEY,
    feeling mood DEFAULT 'happy' CHECK (feeling > 'sad'),
    hope a_good_mood,
    bought line_item[],
    vehicle vehicles,
    name text COLLATE "de-x-icu",
    nick text COLLATE any_case UNIQUE
);
CREATE INDEX ON diary (name COLLATE shop.german) WHERE feeling = 'happy';
INSERT INTO diary (mail, bought, vehicle, name) VALUES ('A@example.com', ARRAY[('tea', 2, '{sad}')::line_item], (3, 'trike'), 'Ärger');
CREATE TABLE items OF line_item;
CREATE VIEW a_diary AS SELECT (bought[1]).what, 'sad'::mood AS worst, d AS whole FROM diary d WHERE feeling <> 'sad' AND mail = 'a@example.com';

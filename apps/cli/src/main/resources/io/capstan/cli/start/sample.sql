-- The database of `capstan demo --sample`: a lending library. All names and titles are invented.

CREATE TABLE authors (
    id      serial PRIMARY KEY,
    name    text NOT NULL UNIQUE,
    country text NOT NULL
);

CREATE TABLE books (
    id        serial PRIMARY KEY,
    author_id int NOT NULL REFERENCES authors,
    title     text NOT NULL,
    genre     text NOT NULL,
    published int NOT NULL,
    price     numeric(6, 2) NOT NULL CHECK (price >= 0)
);

CREATE TABLE members (
    id     serial PRIMARY KEY,
    name   text NOT NULL,
    joined date NOT NULL DEFAULT current_date
);

CREATE TABLE loans (
    id        serial PRIMARY KEY,
    book_id   int NOT NULL REFERENCES books,
    member_id int NOT NULL REFERENCES members,
    borrowed  date NOT NULL DEFAULT current_date,
    returned  date CHECK (returned >= borrowed)
);

-- A book is lent to one member at a time.
CREATE UNIQUE INDEX one_open_loan ON loans (book_id) WHERE returned IS NULL;

INSERT INTO authors (name, country) VALUES
    ('Ingrid Solvang', 'Norway'),
    ('Tunde Akinwale', 'Nigeria'),
    ('Marisol Quiroga', 'Chile'),
    ('Haruto Minagawa', 'Japan'),
    ('Edith Pellow', 'Canada');

INSERT INTO books (author_id, title, genre, published, price) VALUES
    (1, 'The Last Ferry North', 'crime', 2011, 14.90),
    (1, 'Salt on the Windows', 'crime', 2015, 16.50),
    (1, 'A Winter Without Boats', 'novel', 2021, 22.00),
    (2, 'The Night Market Clock', 'novel', 2009, 12.00),
    (2, 'Letters from the Lagoon', 'history', 2018, 28.75),
    (3, 'Maps of Dry Rivers', 'travel', 2013, 19.90),
    (3, 'The Astronomer''s Mule', 'novel', 2019, 17.25),
    (3, 'Forty Passes', 'travel', 2023, 24.00),
    (4, 'Small Bridges', 'science', 2016, 31.50),
    (4, 'Why Clocks Disagree', 'science', 2022, 26.00),
    (5, 'Rope and Anchor', 'history', 2007, 9.95),
    (5, 'The Harbour Pilot', 'crime', 2020, 15.00);

INSERT INTO members (name, joined) VALUES
    ('Ada', '2023-02-11'),
    ('Bob', '2023-09-30'),
    ('Chen', '2024-01-15'),
    ('Dalia', '2024-06-02'),
    ('Emil', '2024-11-20'),
    ('Farah', '2025-03-08');

INSERT INTO loans (book_id, member_id, borrowed, returned) VALUES
    (1, 1, '2025-01-07', '2025-01-21'),
    (6, 2, '2025-01-12', '2025-02-09'),
    (2, 1, '2025-01-21', '2025-02-03'),
    (10, 3, '2025-02-01', '2025-02-27'),
    (1, 4, '2025-02-14', '2025-03-01'),
    (4, 5, '2025-02-20', '2025-03-30'),
    (7, 2, '2025-03-05', '2025-03-19'),
    (10, 1, '2025-03-11', '2025-04-02'),
    (3, 4, '2025-03-22', '2025-04-12'),
    (12, 3, '2025-04-04', '2025-04-18'),
    (9, 5, '2025-04-15', NULL),
    (8, 2, '2025-05-02', '2025-05-23'),
    (1, 3, '2025-05-10', NULL),
    (6, 4, '2025-05-17', NULL),
    (10, 2, '2025-05-23', NULL);

package io.capstan.acceptance.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Version;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.Test;

/// Hibernate with its ordinary PostgreSQL dialect.
abstract class HibernateCases {
    @Entity(name = "Author")
    static class Author {
        @Id @GeneratedValue long id;

        @Column(unique = true, nullable = false)
        String name = "Ann";
    }

    @Entity(name = "Book")
    static class Book {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        long id;

        @Version int version;
        @ManyToOne Author author = new Author();
        BigDecimal price = new BigDecimal("9.90");
        Instant published = Instant.EPOCH;
    }

    private final SqlCluster cluster;

    HibernateCases(SqlCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void hibernateCreatesValidatesUsesAndDropsItsSchema() {
        try (SessionFactory factory = createSchema(Author.class, Book.class)) {
            factory.getSchemaManager().validateMappedObjects();
            Book book = new Book();
            factory.inTransaction(session -> List.of(book.author, book).forEach(session::persist));
            factory.inTransaction(session ->
                    session.find(Book.class, book.id, LockModeType.PESSIMISTIC_WRITE).price =
                            BigDecimal.TEN);

            Book found =
                    factory.fromTransaction(session ->
                            session.createQuery(
                                            "from Book b join fetch b.author a where a.name like"
                                                    + " :name",
                                            Book.class)
                                    .setParameter("name", "A%")
                                    .setMaxResults(5)
                                    .getSingleResult());

            assertThat(found.price).isEqualTo("10.00");
            assertThat(found.version).isEqualTo(1);
            assertThat(found.published).isEqualTo(Instant.EPOCH);
            factory.getSchemaManager().dropMappedObjects(false);
        }
    }

    @Entity(name = "Basket")
    @jakarta.persistence.Table(
            options = "WITH (replication = 'multi_primary', conflict = 'lww', shards = 1)")
    static class Basket {
        @Id long id = 1;
        int apples;
    }

    @Test
    void hibernateUsesSingleRowsOfAMultiPrimaryTable() {
        try (SessionFactory factory = createSchema(Basket.class)) {
            factory.inTransaction(session -> session.persist(new Basket()));
            factory.inTransaction(session -> session.find(Basket.class, 1L).apples = 3);
            // Hibernate's `find` would only log the error.
            assertThatThrownBy(() ->
                            factory.inTransaction(session ->
                                    session.createSelectionQuery("from Basket", Basket.class)
                                            .setLockMode(LockModeType.PESSIMISTIC_WRITE)
                                            .getResultList()))
                    .hasMessageContaining("non-transactional");
            factory.inTransaction(session -> {
                Basket found = session.find(Basket.class, 1L);
                assertThat(found.apples).isEqualTo(3);
                session.remove(found);
            });
            factory.inTransaction(session -> assertThat(session.find(Basket.class, 1L)).isNull());
            factory.getSchemaManager().dropMappedObjects(false);
        }
    }

    private SessionFactory createSchema(Class<?>... entities) {
        return new Configuration()
                .addAnnotatedClasses(entities)
                .setProperty("hibernate.connection.url", "jdbc:" + cluster.url())
                .setProperty("hibernate.hbm2ddl.auto", "update")
                .setProperty("hibernate.hbm2ddl.halt_on_error", "true")
                .buildSessionFactory();
    }
}

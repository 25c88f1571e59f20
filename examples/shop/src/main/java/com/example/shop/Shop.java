package com.example.shop;

import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.persistence.PersistenceException;
import java.io.IOException;
import java.io.InputStream;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.jpa.HibernatePersistenceConfiguration;

/// One server of the shop: plain Hibernate on PostgreSQL's driver. Only [#install] and the start of
/// the saga are Capstan's own.
final class Shop implements AutoCloseable {
    private static final int MAX_ATTEMPTS = 10;
    private static final String CHECK_VIOLATION = "23514";

    private final SessionFactory database;
    private final String payment;

    Shop(String jdbcUrl, Bank bank) throws IOException {
        database =
                new HibernatePersistenceConfiguration("shop")
                        .jdbcUrl(jdbcUrl)
                        .managedClasses(
                                Product.class,
                                Stock.class,
                                Purchase.class,
                                Payment.class,
                                CartItem.class,
                                Rating.class)
                        .createEntityManagerFactory();
        try (InputStream file = Shop.class.getResourceAsStream("payment.yaml")) {
            payment =
                    new String(Objects.requireNonNull(file).readAllBytes(), UTF_8)
                            .replace("BANK", "http://" + bank.address());
        }
    }

    /// Hibernate creates ordinary tables. One statement each then chooses availability.
    void install() {
        database.getSchemaManager().create(false);
        database.inSession(session ->
                session.doWork(connection -> {
                    connection.setAutoCommit(true);
                    try (Statement sql = connection.createStatement()) {
                        sql.execute(
                                "ALTER TABLE Stock SET (replication = 'multi_primary', counters = 'pieces')");
                        sql.execute("ALTER TABLE Purchase SET (replication = 'multi_primary')");
                        sql.execute("ALTER TABLE CartItem SET (replication = 'multi_primary')");
                        sql.execute(
                                "ALTER TABLE Rating SET (replication = 'multi_primary', counters = 'likes')");
                    } finally {
                        connection.setAutoCommit(false);
                    }
                }));
    }

    /// One transaction writes a table of each kind.
    void offer(String name, int pieces) {
        var product = new Product();
        product.name = name;
        var stock = new Stock();
        stock.product = name;
        stock.pieces = pieces;
        var rating = new Rating();
        rating.product = name;
        database.inTransaction(
                session -> List.of(product, stock, rating).forEach(session::persist));
    }

    CartItem addToCart(String customer, String product) {
        var item = new CartItem();
        item.customer = customer;
        item.product = product;
        database.inTransaction(session -> session.persist(item));
        return item;
    }

    void like(String product) {
        database.inTransaction(session ->
                session.createMutationQuery(
                                "update Rating set likes = likes + 1 where product = ?1")
                        .setParameter(1, product)
                        .executeUpdate());
    }

    /// Returns false if the product is sold out. Throws if this side has spent its share.
    boolean buy(CartItem item) {
        try {
            database.inTransaction(session -> order(session, item));
            return true;
        } catch (PersistenceException failure) {
            if (sqlState(failure).equals(CHECK_VIOLATION)) return false;
            throw failure;
        }
    }

    private static void order(Session session, CartItem item) {
        if (session.createMutationQuery("delete CartItem where id = ?1")
                        .setParameter(1, item.id)
                        .executeUpdate()
                == 0) return;
        session.createMutationQuery("update Stock set pieces = pieces - 1 where product = ?1")
                .setParameter(1, item.product)
                .executeUpdate();
        var purchase = new Purchase();
        purchase.id = item.id;
        purchase.customer = item.customer;
        purchase.product = item.product;
        session.persist(purchase);
    }

    /// Throws on a side without a majority; after any failure it is safe to call again. Returns the
    /// state of the payment.
    String pay(CartItem bought) {
        return serializably(session -> {
            Payment earlier = session.find(Payment.class, bought.id);
            return (earlier == null ? beginPayment(session, bought) : earlier).state;
        });
    }

    private Payment beginPayment(Session session, CartItem item) {
        var begun = new Payment();
        begun.id = item.id;
        begun.product = item.product;
        session.persist(begun);
        // The cluster charges the customer exactly if this transaction commits.
        session.createNativeQuery(
                        "SELECT capstan_start_saga(?1, ?2, jsonb_build_object('customer', ?3))",
                        String.class)
                .setParameter(1, item.id)
                .setParameter(2, payment)
                .setParameter(3, item.customer)
                .getSingleResult();
        return begun;
    }

    private <T> T serializably(Function<Session, T> work) {
        for (int attempt = 1; ; attempt++) {
            try {
                return database.fromTransaction(session -> {
                    session.createNativeMutationQuery(
                                    "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE")
                            .executeUpdate();
                    return work.apply(session);
                });
            } catch (PersistenceException failure) {
                if (attempt == MAX_ATTEMPTS || !sqlState(failure).startsWith("40")) throw failure;
            }
        }
    }

    static String sqlState(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause())
            if (cause instanceof SQLException sql) return String.valueOf(sql.getSQLState());
        return "";
    }

    List<String> cart(String customer) {
        return select(
                "select product from CartItem where customer = ?1 order by product",
                String.class,
                customer);
    }

    /// Empty until the product has reached this node.
    Optional<Long> likes(String product) {
        return select("select likes from Rating where product = ?1", Long.class, product).stream()
                .findFirst();
    }

    int stock(String product) {
        return select("select pieces from Stock where product = ?1", Integer.class, product)
                .getFirst();
    }

    private <T> List<T> select(String query, Class<T> type, String parameter) {
        return database.fromTransaction(session ->
                session.createSelectionQuery(query, type).setParameter(1, parameter).list());
    }

    @Override
    public void close() {
        database.close();
    }
}

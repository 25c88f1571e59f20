import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.Index;
import jakarta.persistence.PersistenceConfiguration;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.util.List;

/// Hibernate's part of orms-partitioned.sh. Its keys come from a sequence that the table does not own.
public class HibernateCarts {
    @Entity(name = "Cart")
    @Table(name = "hibernate_carts", indexes = @Index(columnList = "owner"))
    public static class Cart {
        @Id @GeneratedValue Long id;
        @Version int version;
        String owner;
        String item;
        int quantity = 1;

        protected Cart() {}

        Cart(String owner, String item) {
            this.owner = owner;
            this.item = item;
        }
    }

    public static void main(String[] arguments) {
        try (EntityManagerFactory shop =
                new PersistenceConfiguration("shop")
                        .managedClass(Cart.class)
                        .property(PersistenceConfiguration.JDBC_URL, "jdbc:" + arguments[0].replace("capstan@", ""))
                        .property(PersistenceConfiguration.JDBC_USER, "capstan")
                        .createEntityManagerFactory()) {
            if (arguments[1].equals("create")) {
                shop.getSchemaManager().create(false);
                shop.runInTransaction(carts -> carts.persist(new Cart("both", "anchor")));
            } else {
                work(shop, arguments[1]);
            }
        }
    }

    private static void work(EntityManagerFactory shop, String side) {
        Cart rope = new Cart(side, "rope");
        Cart sail = new Cart(side, "sail");
        shop.runInTransaction(carts -> List.of(rope, sail, new Cart(side, "oar")).forEach(carts::persist));
        shop.runInTransaction(carts -> {
            carts.find(Cart.class, rope.id).quantity = 2;
            carts.remove(carts.find(Cart.class, sail.id));
            Cart shared = ownedBy(carts, "both").getFirst();
            if (side.equals("left")) shared.item = "chain";
            else shared.quantity = 9;
        });
        int found = shop.callInTransaction(carts -> ownedBy(carts, side).size());
        if (found != 2) throw new AssertionError(found + " rows instead of 2");
    }

    private static List<Cart> ownedBy(EntityManager carts, String owner) {
        return carts.createQuery("from Cart where owner = ?1", Cart.class).setParameter(1, owner).getResultList();
    }
}

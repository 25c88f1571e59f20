package com.example.shop;

import static com.example.shop.Waiting.until;

import io.capstan.junit.TestCluster;
import jakarta.persistence.PersistenceException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;

/// Runs the shop in two regions, cuts one off, and heals the cluster.
public final class Tour {
    private Tour() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Logger.getLogger("").setLevel(Level.OFF);
        System.out.println("Starting three nodes, in eu, us and asia.");
        try (Bank bank = new Bank();
                TestCluster cluster =
                        TestCluster.builder()
                                .regions(3)
                                .options("--saga-hosts", bank.address())
                                .start();
                Shop eu = new Shop(cluster.node("eu").jdbcUrl(), bank);
                Shop us = new Shop(cluster.node("us").jdbcUrl(), bank)) {
            us.install();
            us.offer("anchor", 3);
            until(Optional.of(0L), () -> eu.likes("anchor"));

            cluster.cut("eu");
            System.out.println("\nThree anchors are in stock, and eu is cut off.");
            CartItem anns = browse("eu", eu, "ann");
            CartItem bobs = browse("us", us, "bob");
            CartItem cleos = eu.addToCart("cleo", "anchor");
            show("eu", "ann buys", tryToBuy(eu, anns));
            show("eu", "cleo buys", tryToBuy(eu, cleos));
            show("us", "bob buys", tryToBuy(us, bobs));
            show("us", "dan buys", tryToBuy(us, us.addToCart("dan", "anchor")));
            show("us", "bob pays", until("paid", () -> us.pay(bobs)));

            cluster.heal();
            System.out.println("\nThe network is whole again.");
            show("eu", "likes", until(2L, () -> eu.likes("anchor").orElseThrow()));
            show("us", "cleo's cart", until(List.of("anchor"), () -> us.cart("cleo")));
            show("eu", "ann pays", until("paid", () -> eu.pay(anns)));
            show("eu", "cleo buys", tryToBuy(eu, cleos));
            show("bank", "charges", "ann " + bank.charges("ann") + ", bob " + bank.charges("bob"));
        }
    }

    private static CartItem browse(String region, Shop shop, String customer) {
        CartItem item = shop.addToCart(customer, "anchor");
        show(region, customer + " fills a cart", shop.cart(customer));
        shop.like("anchor");
        show(region, customer + " likes it", shop.likes("anchor").orElseThrow() + " like");
        return item;
    }

    private static String tryToBuy(Shop shop, CartItem item) {
        try {
            return shop.buy(item) ? "ordered" : "sold out";
        } catch (PersistenceException failure) {
            return "refused with SQLSTATE " + Shop.sqlState(failure);
        }
    }

    private static void show(String place, String action, Object result) {
        System.out.printf("  %-5s %-17s %s%n", place, action, result);
    }
}

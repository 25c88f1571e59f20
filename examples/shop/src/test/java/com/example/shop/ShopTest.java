package com.example.shop;

import static com.example.shop.Waiting.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.junit.CapstanExtension;
import io.capstan.junit.TestCluster;
import jakarta.persistence.PersistenceException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ShopTest {
    @AutoClose private static final Bank BANK = new Bank();

    @RegisterExtension
    static final CapstanExtension CAPSTAN =
            new CapstanExtension(
                    TestCluster.builder().regions(3).options("--saga-hosts", BANK.address()));

    @AutoClose private final Shop eu = shopIn("eu");
    @AutoClose private final Shop us = shopIn("us");

    ShopTest() throws IOException {}

    private static Shop shopIn(String region) throws IOException {
        return new Shop(CAPSTAN.cluster().node(region).jdbcUrl(), BANK);
    }

    @BeforeAll
    static void install() throws IOException {
        try (Shop shop = shopIn("us")) {
            shop.install();
        }
    }

    @Test
    void cartsAndLikesOfBothSidesAreKept(TestCluster cluster) throws InterruptedException {
        eu.offer("rope", 5);
        until(Optional.of(0L), () -> us.likes("rope"));
        cluster.cut("eu");
        for (Shop side : List.of(eu, us)) {
            side.addToCart("ann", "rope");
            side.like("rope");
            assertThat(side.cart("ann")).containsExactly("rope");
        }
        cluster.heal();
        for (Shop side : List.of(eu, us)) {
            until(List.of("rope", "rope"), () -> side.cart("ann"));
            until(Optional.of(2L), () -> side.likes("rope"));
        }
    }

    /// The variable `SHOP_CUT=PT5M` makes the cut longer.
    @Test
    void theMinorityFillsCartsThroughASmallPoolWhilePaymentsFail(TestCluster cluster)
            throws Exception {
        Duration half =
                Duration.parse(System.getenv().getOrDefault("SHOP_CUT", "PT30S")).dividedBy(2);
        URI probe = cluster.console().resolve("/servingz");
        eu.offer("oar", 3);
        CartItem oar = eu.addToCart("eve", "oar");
        cluster.cut("eu");
        new Traffic(eu, probe, oar).requireCartsServed(half, Duration.ofSeconds(10));
        cluster.stop("eu");
        cluster.start("eu");
        try (Shop restarted = shopIn("eu")) {
            new Traffic(restarted, probe, oar).requireCartsServed(half, Duration.ofSeconds(10));
            assertThatThrownBy(() -> restarted.pay(oar)).isInstanceOf(PersistenceException.class);
            assertThat(restarted.buy(oar)).isTrue();
        }
    }

    @Test
    void bothSidesSellAndNoPieceIsSoldTwice(TestCluster cluster) throws InterruptedException {
        us.offer("anchor", 3);
        until(Optional.of(0L), () -> eu.likes("anchor"));
        cluster.cut("eu");
        for (Shop side : List.of(eu, us, us))
            assertThat(side.buy(side.addToCart("cleo", "anchor"))).isTrue();
        CartItem bobs = eu.addToCart("bob", "anchor");
        assertThatThrownBy(() -> eu.buy(bobs)).extracting(Shop::sqlState).isEqualTo("57P03");
        cluster.heal();
        until(false, () -> eu.buy(bobs));
        assertThatThrownBy(() -> eu.addToCart("bob", "unicorn"))
                .extracting(Shop::sqlState)
                .isEqualTo("23503");
    }

    @Test
    void aPaymentOutlivesItsNode(TestCluster cluster) throws InterruptedException {
        eu.offer("sail", 1);
        CartItem item = eu.addToCart("dan", "sail");
        assertThat(eu.buy(item)).isTrue();
        assertThat(eu.pay(item)).isEqualTo("begun");
        cluster.stop("eu");
        until("paid", () -> us.pay(item));
        assertThat(BANK.charges("dan")).isOne();
    }

    @Test
    void aDeclinedPaymentReturnsTheStock() throws InterruptedException {
        us.offer("bell", 1);
        CartItem item = us.addToCart(Bank.CUSTOMER_WITHOUT_MONEY, "bell");
        assertThat(us.buy(item)).isTrue();
        until("declined", () -> us.pay(item));
        until(1, () -> us.stock("bell"));
    }
}

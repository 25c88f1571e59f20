import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.NearCache;
import io.capstan.client.net.Address;
import io.capstan.client.net.security.Credentials;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.access.RoleChange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The user ann caches the table demo, while root writes to it and then revokes her grant. */
public class NearCacheClient {
    static final Duration BOUND = Duration.ofSeconds(2);
    static final Bytes KEY = Bytes.utf8("near");

    public static void main(String[] servers) throws InterruptedException {
        Path certs = Path.of(System.getenv("CAPSTAN_CERTS"));
        try (CapstanClient root = client(servers[0], Credentials.ofCertificate(certs, "root"));
                CapstanClient ann = client(servers[0], Credentials.ofPassword(certs, "ann", System.getenv("CAPSTAN_PASSWORD")));
                NearCache cache = ann.nearCache("demo", 1 << 20)) {
            for (int i = 0; i < 200 && cache.statistics().hits() < 10; i++) {
                require(cache.get(KEY, BOUND).isEmpty(), "a row that nobody wrote");
                Thread.sleep(50);
            }
            require(cache.statistics().hits() >= 10, "too few hits: " + cache.statistics());

            root.table("demo").put(KEY, KEY);
            Thread.sleep(BOUND);
            require(cache.get(KEY, BOUND).isPresent(), "a read staler than its bound");
            System.out.println(cache.statistics());

            root.changeRoles(List.of(new RoleChange.RemoveGrant("ann", Grant.on(Privilege.READ, "demo"))));
            Thread.sleep(BOUND.plusSeconds(1));
            try {
                require(false, "after the revocation: " + cache.get(KEY, BOUND));
            } catch (CapstanException denied) {
                System.out.println(cache.statistics());
            }
        }
    }

    static CapstanClient client(String servers, Credentials credentials) {
        return CapstanClient.builder().contacts(Address.parseAll(servers)).credentials(credentials).build();
    }

    static void require(boolean holds, String otherwise) {
        if (!holds) throw new AssertionError(otherwise);
    }
}

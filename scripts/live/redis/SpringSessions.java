import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.data.redis.config.annotation.web.http.EnableRedisHttpSession;
import org.springframework.session.data.redis.config.annotation.web.http.EnableRedisIndexedHttpSession;
import org.springframework.session.events.AbstractSessionEvent;

/// Two instances of a web application, on different nodes, share their sessions in database 4.
@SuppressWarnings({"unchecked", "rawtypes"})
public class SpringSessions {
    @EnableRedisHttpSession(redisNamespace = "plain")
    static class Plain {}

    /// It sets `notify-keyspace-events` itself. Its own search for expired sessions is off, so
    /// that the database must find them.
    @EnableRedisIndexedHttpSession(redisNamespace = "indexed", cleanupCron = "-")
    static class Indexed {}

    static final Set<String> events = ConcurrentHashMap.newKeySet();

    public static void main(String[] arguments) throws Exception {
        try (var first = start(Plain.class, 1); var second = start(Plain.class, 2)) {
            share(first.getBean(SessionRepository.class), second.getBean(SessionRepository.class));
            System.out.println("          plain: sessions are shared, renamed, deleted and expire");
        }
        try (var first = start(Indexed.class, 2); var second = start(Indexed.class, 3)) {
            var other = second.getBean(FindByIndexNameSessionRepository.class);
            List<String> ids = share(first.getBean(SessionRepository.class), other);
            for (int node : List.of(2, 3)) {
                await("deletion", () -> events.contains(node + " SessionDeletedEvent " + ids.get(0)));
                await("creation", () -> events.contains(node + " SessionCreatedEvent " + ids.get(1)));
                await("expiry", () -> events.contains(node + " SessionExpiredEvent " + ids.get(1)));
            }
            await("index", () -> other.findByPrincipalName("ann").keySet().equals(Set.of(ids.get(2))));
            System.out.println("          indexed: also the index by user, and events of creation, deletion and expiry on both nodes");
        }
    }

    static AnnotationConfigApplicationContext start(Class<?> configuration, int node) {
        String port = System.getenv("REDIS_PORTS").split(" ")[node - 1];
        var address = new RedisStandaloneConfiguration("127.0.0.1", Integer.parseInt(port));
        address.setDatabase(4);
        var context = new AnnotationConfigApplicationContext();
        context.registerBean(LettuceConnectionFactory.class, () -> new LettuceConnectionFactory(address));
        context.register(configuration);
        context.addApplicationListener((ApplicationListener) event -> {
            if (event instanceof AbstractSessionEvent about)
                events.add(node + " " + event.getClass().getSimpleName() + " " + about.getSessionId());
        });
        context.refresh();
        return context;
    }

    /// Gives the ids of a deleted, an expired and a living session.
    static List<String> share(SessionRepository<Session> one, SessionRepository<Session> other) throws Exception {
        String old = create(one, Duration.ofHours(1));
        Session session = other.findById(old);
        require(List.of("tea", "silk").equals(session.getAttribute("cart")), "the cart is shared");
        session.removeAttribute("cart");
        String renamed = session.changeSessionId();
        other.save(session);
        require(one.findById(old) == null && one.findById(renamed).getAttribute("cart") == null, "it is renamed");
        one.deleteById(renamed);
        require(other.findById(renamed) == null, "it is deleted");
        String brief = create(one, Duration.ofSeconds(3));
        await("end of a session", () -> other.findById(brief) == null);
        return List.of(renamed, brief, create(other, Duration.ofHours(1)));
    }

    static String create(SessionRepository<Session> repository, Duration lifetime) {
        Session session = repository.createSession();
        session.setMaxInactiveInterval(lifetime);
        session.setAttribute("cart", List.of("tea", "silk"));
        session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "ann");
        repository.save(session);
        return session.getId();
    }

    static void await(String what, BooleanSupplier condition) throws InterruptedException {
        for (int i = 0; i < 300 && !condition.getAsBoolean(); i++) Thread.sleep(100);
        require(condition.getAsBoolean(), what + "; the events are " + events);
    }

    static void require(boolean holds, String what) {
        if (!holds) throw new AssertionError(what);
    }
}

import static org.springframework.data.cassandra.core.query.Criteria.where;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.*;
import org.springframework.context.annotation.*;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.data.annotation.Id;
import org.springframework.data.annotation.Version;
import org.springframework.data.cassandra.config.*;
import org.springframework.data.cassandra.core.CassandraOperations;
import org.springframework.data.cassandra.core.cql.PrimaryKeyType;
import org.springframework.data.cassandra.core.cql.keyspace.*;
import org.springframework.data.cassandra.core.mapping.*;
import org.springframework.data.cassandra.core.query.*;
import org.springframework.data.cassandra.repository.CassandraRepository;
import org.springframework.data.cassandra.repository.support.CassandraRepositoryFactory;
import org.springframework.data.domain.*;

/// Lets Spring Data Cassandra create its keyspace and tables, and uses repositories and the
/// template. The argument is the address of a node.
public class SpringData {
    @UserDefinedType
    public record Berth(String quay, int number) {}

    @Table
    public record Ship(
            @Id UUID id,
            @Indexed String name,
            @Frozen Berth berth,
            Set<String> flags,
            BigDecimal fee,
            @Version Long version) {}

    @Table
    public record Call(
            @PrimaryKeyColumn(type = PrimaryKeyType.PARTITIONED, ordinal = 0) String port,
            @PrimaryKeyColumn(ordinal = 1) Instant time,
            List<String> cargo) {}

    public interface Ships extends CassandraRepository<Ship, UUID> {
        List<Ship> findByName(String name);
    }

    public interface Calls extends CassandraRepository<Call, MapId> {
        Slice<Call> findByPortAndTimeGreaterThanOrderByTimeDesc(
                String port, Instant after, Pageable page);

        long countByPort(String port);
    }

    @Configuration
    public static class Settings extends AbstractCassandraConfiguration {
        static String[] address;

        @Override
        protected String getContactPoints() {
            return address[0];
        }

        @Override
        protected int getPort() {
            return Integer.parseInt(address[1]);
        }

        @Override
        protected String getKeyspaceName() {
            return "spring";
        }

        @Override
        public SchemaAction getSchemaAction() {
            return SchemaAction.RECREATE;
        }

        @Override
        protected Set<Class<?>> getInitialEntitySet() {
            return Set.of(Berth.class, Ship.class, Call.class);
        }

        @Override
        protected List<CreateKeyspaceSpecification> getKeyspaceCreations() {
            return List.of(
                    SpecificationBuilder.createKeyspace("spring")
                            .ifNotExists()
                            .withSimpleReplication(3));
        }
    }

    public static void main(String[] arguments) {
        Settings.address = arguments[0].split(":");
        System.setProperty("datastax-java-driver.basic.request.timeout", "60 seconds");
        System.setProperty("datastax-java-driver.basic.request.consistency", "QUORUM");
        try (var context = new AnnotationConfigApplicationContext(Settings.class)) {
            CassandraOperations template = context.getBean(CassandraOperations.class);
            var repositories = new CassandraRepositoryFactory(template);
            ships(repositories.getRepository(Ships.class));
            calls(repositories.getRepository(Calls.class), template);
        }
    }

    static void ships(Ships ships) {
        Ship tern =
                ships.save(
                        new Ship(
                                UUID.randomUUID(),
                                "Tern",
                                new Berth("east", 4),
                                Set.of("red"),
                                new BigDecimal("1.50"),
                                null));
        JavaDriver.check(ships.findByName("Tern").equals(List.of(tern)), "found by its index");
        ships.save(tern);
        try {
            ships.save(tern);
            JavaDriver.check(false, "a stale version was saved");
        } catch (OptimisticLockingFailureException expected) {
            ships.deleteById(tern.id());
        }
        JavaDriver.check(!ships.existsById(tern.id()), "deleted");
    }

    static void calls(Calls calls, CassandraOperations template) {
        var all = new ArrayList<Call>();
        for (int i = 0; i < 25; i++)
            all.add(new Call("Kiel", Instant.ofEpochSecond(i), List.of("salt")));
        template.batchOps().insert(all).execute();
        var read = new ArrayList<Call>();
        for (Pageable page = CassandraPageRequest.first(10); page.isPaged(); ) {
            Slice<Call> slice =
                    calls.findByPortAndTimeGreaterThanOrderByTimeDesc("Kiel", Instant.EPOCH, page);
            read.addAll(slice.getContent());
            page = slice.nextPageable();
        }
        JavaDriver.check(
                read.equals(all.subList(1, 25).reversed()) && calls.countByPort("Kiel") == 25,
                "pages");
        Query first = Query.query(where("port").is("Kiel"), where("time").is(Instant.EPOCH));
        template.update(first, Update.empty().addTo("cargo").append("tar"), Call.class);
        JavaDriver.check(
                template.selectOne(first, Call.class).cargo().equals(List.of("salt", "tar")),
                "appended");
        calls.deleteAll();
        JavaDriver.check(calls.count() == 0, "truncated");
    }
}

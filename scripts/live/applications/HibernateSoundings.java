import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceConfiguration;
import java.util.Arrays;
import java.util.List;
import org.hibernate.annotations.Array;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;
import org.hibernate.vector.SparseFloatVector;

/// A program of application-vectors.sh.
public class HibernateSoundings {
    @Entity(name = "Sounding")
    public static class Sounding {
        @Id long id;

        @JdbcTypeCode(SqlTypes.VECTOR)
        @Array(length = 3)
        float[] echo;

        @JdbcTypeCode(SqlTypes.VECTOR_FLOAT16)
        @Array(length = 3)
        float[] coarse;

        @JdbcTypeCode(SqlTypes.SPARSE_VECTOR_FLOAT32)
        @Array(length = 3)
        SparseFloatVector peaks;
    }

    public static void main(String[] arguments) {
        try (EntityManagerFactory survey =
                new PersistenceConfiguration("survey")
                        .managedClass(Sounding.class)
                        .property(PersistenceConfiguration.JDBC_URL, arguments[0])
                        .property(PersistenceConfiguration.JDBC_USER, "capstan")
                        .createEntityManagerFactory()) {
            survey.getSchemaManager().create(false);
            survey.runInTransaction(HibernateSoundings::createIndexes);
            survey.runInTransaction(soundings -> {
                for (int id = 1; id <= 20; id++) soundings.persist(sounding(id));
            });
            survey.runInTransaction(HibernateSoundings::search);
        }
    }

    /// Hibernate's `@Index` cannot name a method.
    private static void createIndexes(EntityManager soundings) {
        for (String key : List.of("echo vector_l2_ops", "echo vector_cosine_ops", "coarse halfvec_l2_ops"))
            soundings.createNativeQuery("create index on Sounding using hnsw (" + key + ")").executeUpdate();
    }

    private static Sounding sounding(int id) {
        var sounding = new Sounding();
        sounding.id = id;
        sounding.echo = new float[] {id, 0, 8};
        sounding.coarse = sounding.echo;
        sounding.peaks = new SparseFloatVector(sounding.echo);
        return sounding;
    }

    private static void search(EntityManager soundings) {
        for (String distance : List.of("euclidean", "cosine", "taxicab")) {
            List<Sounding> found =
                    soundings
                            .createQuery(
                                    "from Sounding order by " + distance + "_distance(echo, :near)",
                                    Sounding.class)
                            .setParameter("near", new float[] {7.25f, 0, 8})
                            .setMaxResults(3)
                            .getResultList();
            List<Long> ids = found.stream().map(each -> each.id).toList();
            if (!ids.equals(List.of(7L, 8L, 6L))) throw new AssertionError(distance + ": " + ids);
            Sounding nearest = found.getFirst();
            for (float[] read : List.of(nearest.echo, nearest.coarse, nearest.peaks.toDenseVector()))
                if (!Arrays.equals(read, sounding(7).echo))
                    throw new AssertionError("read " + Arrays.toString(read));
        }
    }
}

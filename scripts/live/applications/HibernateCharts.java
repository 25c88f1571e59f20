import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Lob;
import jakarta.persistence.PersistenceConfiguration;
import java.io.IOException;
import java.sql.Blob;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Random;
import org.hibernate.Hibernate;

/// The program of application-hibernate.sh.
public class HibernateCharts {
    @Entity(name = "Chart")
    public static class Chart {
        @Id long id = 1;
        @Lob String notes;
        @Lob byte[] scan;
        @Lob Blob soundings;
    }

    public static void main(String[] arguments) {
        var chart = new Chart();
        byte[] soundings = randomBytes(300_000);
        chart.notes = "Untiefe vor Rügen. ".repeat(100_000);
        chart.scan = randomBytes(5_000_000);
        chart.soundings = Hibernate.getLobHelper().createBlob(soundings);
        try (EntityManagerFactory office =
                new PersistenceConfiguration("office")
                        .managedClass(Chart.class)
                        .property(PersistenceConfiguration.JDBC_URL, arguments[0])
                        .property(PersistenceConfiguration.JDBC_USER, "capstan")
                        .createEntityManagerFactory()) {
            office.getSchemaManager().create(false);
            office.runInTransaction(charts -> charts.persist(chart));
            office.runInTransaction(charts -> charts.find(Chart.class, 1L).notes += "Ende");
            office.runInTransaction(charts -> {
                Chart found = charts.find(Chart.class, 1L);
                if (!found.notes.equals(chart.notes + "Ende")
                        || !Arrays.equals(found.scan, chart.scan)
                        || !Arrays.equals(read(found.soundings), soundings))
                    throw new AssertionError("the chart has changed");
            });
        }
    }

    private static byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    private static byte[] read(Blob blob) {
        try {
            return blob.getBinaryStream().readAllBytes();
        } catch (IOException | SQLException e) {
            throw new AssertionError(e);
        }
    }
}

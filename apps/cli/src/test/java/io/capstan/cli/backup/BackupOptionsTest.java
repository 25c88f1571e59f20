package io.capstan.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.catalog.BackupSchedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Times and files as people write them.
class BackupOptionsTest {
    private static final BackupSchedule DAILY = BackupSchedule.daily("/backups");

    private static BackupSchedule altered(BackupSchedule old, String... options) {
        return CommandLine.populateCommand(new ScheduleOptions(), options).applyTo(old);
    }

    @Test
    void aTimeMayHaveAnyZoneThatIsUnambiguous() {
        for (String time :
                List.of(
                        "T17:00:00Z",
                        "t17:00z",
                        " 18:00:00+01",
                        " 17:00:00.000 UTC",
                        " 22:30:00 +0530",
                        "T12:00:00,0-05:00",
                        " 18:00 Europe/Berlin "))
            assertThat(new TimeConverter().convert("2026-12-24" + time))
                    .isEqualTo("2026-12-24T17:00:00Z");
    }

    @Test
    void noTimeIsGuessed() {
        for (String time :
                List.of(
                        "",
                        "5",
                        "3 months ago",
                        "2026-12-24 17:00",
                        "2026-12-24 17:00 CST",
                        "2026-02-30 17:00Z",
                        "2026-10-25 02:30 Europe/Berlin",
                        "9026-12-24T17:00Z"))
            assertThatThrownBy(() -> new TimeConverter().convert(time))
                    .isInstanceOf(CommandLine.TypeConversionException.class);
    }

    @Test
    void aTimeMayCountBackFromNow() {
        for (String time :
                List.of("90m", "-90m", "1h30m", "90min", "1 hour 30 minutes ago", "5400000ms"))
            assertThat(TimeConverter.ago(time)).contains(Duration.ofMinutes(90));
    }

    @Test
    void monthsAreNotTakenForMinutes() {
        assertThatThrownBy(() -> altered(DAILY, "--keep=3m")).hasMessageContaining("93d");
        assertThat(altered(DAILY, "--keep=3m", "--every=1m").keep()).hasMinutes(3);
    }

    @Test
    void optionsThatAreNotGivenStay() {
        BackupSchedule schedule =
                altered(altered(DAILY, "--continuous", "--encrypt", "--time=3:30"), "--keep=30d");
        assertThat(schedule.isContinuous() && schedule.isEncrypted()).isTrue();
        assertThat(schedule.offset()).hasMinutes(210);
        assertThat(
                        altered(
                                schedule,
                                "--no-continuous",
                                "--no-encrypt",
                                "--time=00:00",
                                "--keep=7d"))
                .isEqualTo(DAILY);
    }

    @Test
    void credentialsMayComeFromAShellScriptOrFromWindows(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("s3"), "\uFEFFA=1\r\nexport B='2'\r\n");
        assertThat(LocationOptions.variables(file)).isEqualTo(Map.of("A", "1", "B", "2"));
    }
}

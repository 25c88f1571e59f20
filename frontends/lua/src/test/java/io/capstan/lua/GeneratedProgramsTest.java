package io.capstan.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.capstan.lua.value.Budget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Generated programs give the results of the reference interpreter, Lua 5.1.5.
class GeneratedProgramsTest {
    @Test
    @Tag("slow")
    void theFirstProgramsHaveTheChecksumThatItGave() throws IOException {
        CRC32 sum = new CRC32();
        sum.update(ours(200).getBytes(ISO_8859_1));
        assertThat(sum.getValue()).isEqualTo(4000139245L);
    }

    @Test
    @Tag("deep")
    void manyProgramsAgreeWithIt() throws IOException {
        int programs = 10_000;
        Path program = Path.of("/usr/bin/lua5.1");
        assumeTrue(Files.isExecutable(program));
        Process lua =
                new ProcessBuilder(
                                program.toString(),
                                "-e",
                                "io.write((function() " + generator(programs) + " end)())")
                        .start();
        List<String> expected =
                new String(lua.getInputStream().readAllBytes(), ISO_8859_1).lines().toList();
        List<String> found = ours(programs).lines().toList();
        assertThat(
                        IntStream.range(0, programs)
                                .filter(i -> !found.get(i).equals(expected.get(i)))
                                .mapToObj(i ->
                                        expected.get(i)
                                                + "\nbut ==> "
                                                + found.get(i).replaceFirst(".* ==> ", ""))
                                .sorted(Comparator.comparingInt(String::length))
                                .limit(5))
                .isEmpty();
    }

    private static String ours(int programs) throws IOException {
        return (String)
                Scripts.run(
                        Scripts.compile(generator(programs)),
                        new Budget(Long.MAX_VALUE, Long.MAX_VALUE),
                        0);
    }

    private static String generator(int programs) throws IOException {
        return "local programs = "
                + programs
                + "\n"
                + RecordedResultsTest.resource("generated.lua");
    }
}

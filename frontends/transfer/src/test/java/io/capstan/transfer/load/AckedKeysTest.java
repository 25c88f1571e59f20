package io.capstan.transfer.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AckedKeysTest {
    @TempDir Path folder;

    @Test
    void aListGoesOnInALineOfItsOwn() throws IOException {
        Path file = Files.writeString(folder.resolve("acked"), "a\ncut o");
        for (String key : new String[] {"b", "c"})
            try (AckedKeys list = AckedKeys.appendTo(file)) {
                list.add(List.of(new Mutation.Put(Bytes.utf8(key), Bytes.EMPTY)));
            }
        assertThat(file).hasContent("a\ncut o\nb\nc\n");
    }

    @Test
    void theFileThatIsImportedIsKnownByEveryName() throws IOException {
        Path rows = Files.writeString(folder.resolve("rows"), "a\t1\n");
        Path link = Files.createSymbolicLink(folder.resolve("link"), rows);
        Path hard = Files.createLink(folder.resolve("hard"), rows);
        for (Path name :
                new Path[] {
                    rows, link, hard, folder.resolve("../" + folder.getFileName() + "/rows")
                })
            assertThat(AckedKeys.isInput(name, rows.toString())).as(name.toString()).isTrue();
        assertThat(AckedKeys.isInput(folder.resolve("other"), rows.toString())).isFalse();
    }
}

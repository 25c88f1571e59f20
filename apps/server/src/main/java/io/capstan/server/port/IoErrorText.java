package io.capstan.server.port;

import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/// Says in words why a file cannot be read or written. For the most common reasons Java's message
/// is only the path.
public final class IoErrorText {
    private IoErrorText() {}

    public static String of(Throwable error) {
        return switch (error) {
            case UncheckedIOException wrapped when wrapped.getCause() != null ->
                    of(wrapped.getCause());
            case CharacterCodingException _ -> "it is not UTF-8 text";
            case NoSuchFileException _ -> "there is no such file or folder";
            case AccessDeniedException _ -> "this is not permitted";
            case FileAlreadyExistsException _ -> "there is such a file already";
            case NotDirectoryException _ -> "a part of the path is a file, not a folder";
            case FileSystemLoopException _ -> "its links lead in a circle";
            case FileSystemException failed when failed.getReason() != null -> failed.getReason();
            default ->
                    error.getMessage() == null ? "the system gives no reason" : error.getMessage();
        };
    }
}

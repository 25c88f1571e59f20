package io.capstan.backup.format;

/// What a backup lacks, or may lack, because replicas did not answer or keep no old versions.
///
/// @param table the name by which users select it
/// @param isLeftOut whether the backup has nothing of it
/// @param text a sentence for people
public record Gap(String table, boolean isLeftOut, String text) {}

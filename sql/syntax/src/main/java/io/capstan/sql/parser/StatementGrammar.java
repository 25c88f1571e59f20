package io.capstan.sql.parser;

import io.capstan.sql.syntax.Statement;

/// Chooses the grammar of a statement by its first word.
final class StatementGrammar {
    private StatementGrammar() {}

    static Statement statement(Tokens in) {
        if (RoleGrammar.isAt(in)) return RoleGrammar.statement(in);
        return switch (in.syntax()) {
            case "begin", "start" -> TransactionGrammar.begin(in);
            case "commit", "end" -> TransactionGrammar.commit(in);
            case "rollback", "abort" -> TransactionGrammar.rollback(in);
            case "savepoint" -> TransactionGrammar.savepoint(in);
            case "release" -> TransactionGrammar.release(in);
            case "create" -> CreateGrammar.create(in);
            case "alter" -> AlterGrammar.alter(in);
            case "drop" -> ObjectGrammar.drop(in);
            case "refresh" -> ViewGrammar.refresh(in);
            case "truncate" -> ObjectGrammar.truncate(in);
            case "comment" -> ObjectGrammar.comment(in);
            case "set" -> SettingGrammar.set(in);
            case "reset" -> SettingGrammar.reset(in);
            case "show" -> SettingGrammar.show(in);
            case "copy" -> CopyGrammar.copy(in);
            case "discard" -> CommandGrammar.discard(in);
            case "prepare" -> CommandGrammar.prepare(in);
            case "execute" -> CommandGrammar.execute(in);
            case "deallocate" -> CommandGrammar.deallocate(in);
            case "explain" -> CommandGrammar.explain(in);
            case "vacuum" -> CommandGrammar.vacuum(in);
            case "analyze", "analyse" -> CommandGrammar.analyze(in);
            case "check" -> RepairGrammar.check(in);
            case "reindex" -> RepairGrammar.reindex(in);
            case "declare" -> CursorGrammar.declare(in);
            case "fetch", "move" -> CursorGrammar.fetch(in);
            case "listen", "unlisten", "notify" -> NotificationGrammar.statement(in);
            case "lock" -> LockGrammar.lock(in);
            case "close" -> CursorGrammar.close(in);
            case "do" -> RoutineGrammar.doBlock(in);
            case "call" -> RoutineGrammar.call(in);
            case "checkpoint" -> CommandGrammar.checkpoint(in);
            case "cluster" -> CommandGrammar.cluster(in);
            case "import" -> throw in.unsupported("IMPORT FOREIGN SCHEMA");
            case "load" -> throw in.unsupported("LOAD");
            case "security" -> throw in.unsupported("SECURITY LABEL");
            default -> DmlGrammar.queryOrDml(in);
        };
    }
}

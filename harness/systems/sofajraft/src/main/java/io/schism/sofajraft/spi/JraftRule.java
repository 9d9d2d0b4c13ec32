package io.schism.sofajraft.spi;

import io.schism.api.application.ContractViolation;
import java.util.Locale;

/** What SOFAJRaft 1.4.1 requires of a state machine. Each rule explains the consequence of breaking it, and the fix. */
enum JraftRule {
    CONSUMED_BUFFER("SOFAJRaft replicates and stores that same buffer, so read from getData().duplicate()"),
    MODIFIED_BUFFER("SOFAJRaft replicates and stores that same buffer, so modify a copy"),
    ITERATOR_NOT_ADVANCED("call next() after each entry, and continue until hasNext() is false"),
    ITERATOR_PAST_END("next() returns the current entry and moves on, so call it last"),
    CLOSURE_NOT_RUN("the client gets no response, so run done() also when a command fails, and let it call reply.send"),
    CLOSURE_RUN_TWICE("the client gets two responses, so run done() exactly once"),
    NULL_CLOSURE("only the leader that proposed an entry has its closure, so check for null and decode getData()"),
    APPLY_ERROR("SOFAJRaft then stops applying entries, so reject a command by running done() with an error status"),
    EXCEPTION("SOFAJRaft expects no exception from a callback, so catch it"),
    SNAPSHOT_CLOSURE_NOT_RUN("the snapshot is complete only once it has run, so run it also when saving fails"),
    SNAPSHOT_CLOSURE_RUN_TWICE(
            "SOFAJRaft publishes the snapshot at the first call, so run it once, after the last file"),
    SNAPSHOT_SAVE_FAILED("SOFAJRaft stops applying entries after EIO, so use that status only for disk errors"),
    SNAPSHOT_FILE_MISSING(
            "followers cannot download it, so write each file, and add its relative name, before running done"),
    SNAPSHOT_FILE_REMOVED("SOFAJRaft sends it to followers and loads it again at a restart, so leave it in place"),
    SNAPSHOT_FILE_NOT_ADDED(
            "a leader sends only the files passed to writer.addFile, so add each file that loading needs"),
    SNAPSHOT_LOAD_FAILED("SOFAJRaft then stops applying entries, so accept every snapshot that onSnapshotSave writes"),
    SNAPSHOT_CLOSED("SOFAJRaft still uses it afterwards, so leave it open");

    private final String advice;

    JraftRule(String advice) {
        this.advice = advice;
    }

    /** Returns a violation, given what the state machine did. */
    ContractViolation violation(String observed) {
        return new ContractViolation(name().toLowerCase(Locale.ROOT).replace('_', '-'), observed + "; " + advice);
    }
}

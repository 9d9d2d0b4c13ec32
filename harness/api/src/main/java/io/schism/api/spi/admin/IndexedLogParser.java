package io.schism.api.spi.admin;

import io.schism.api.system.timeouts.LogEvent;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.base.spi.text.IndexedText;
import java.util.List;

/** A {@link TimeoutModel} that searches the index of a line, which all systems then share. */
public interface IndexedLogParser extends TimeoutModel {
    /** Like {@link #parseLog(String)}. */
    List<LogEvent> parseLog(IndexedText line);

    @Override
    default List<LogEvent> parseLog(String line) {
        return parseLog(new IndexedText(line));
    }
}

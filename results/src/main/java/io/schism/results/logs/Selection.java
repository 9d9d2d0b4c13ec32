package io.schism.results.logs;

import io.schism.results.logs.LogLine.Level;
import io.schism.results.logs.MergedLog.Moment;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Keeps the entries of one log that are nearest to the moments of interest, within a size limit. The result is a window
 * around each moment, as wide as the limit allows. Not thread-safe.
 */
final class Selection {
    /** The largest weighted distance at which an entry is kept, in microseconds. */
    private static final double REACH = 600e6;

    /** The factor by which the windows are wider for errors. */
    private static final int ERROR_WEIGHT = 10;

    private record Candidate(LogEntry entry, double distance, int bytes) {}

    private final List<Moment> moments;
    private final long maxBytes;
    private final PriorityQueue<Candidate> farthestFirst =
            new PriorityQueue<>(Comparator.comparingDouble(Candidate::distance).reversed());
    private long bytes;

    /** The distance of the nearest entry that did not fit. Keeping a more distant one would leave holes. */
    private double cutoff = REACH;

    private long lastTime = Long.MIN_VALUE;
    private double lastDistance;

    Selection(List<Moment> moments, long maxBytes) {
        this.moments = moments;
        this.maxBytes = maxBytes;
    }

    /** Returns whether no entry at this time, in microseconds since the start of the run, would be kept. */
    boolean isOutOfReach(long time) {
        return distance(time) > Math.min(REACH, cutoff * ERROR_WEIGHT);
    }

    void offer(LogEntry entry) {
        double distance = distance(entry.time()) / (entry.level() == Level.ERROR ? ERROR_WEIGHT : 1);
        if (distance > cutoff) {
            return;
        }
        Candidate candidate = new Candidate(entry, distance, entry.bytes());
        farthestFirst.add(candidate);
        bytes += candidate.bytes();
        while (bytes > maxBytes) {
            Candidate dropped = farthestFirst.remove();
            bytes -= dropped.bytes();
            cutoff = dropped.distance();
        }
    }

    /** Returns the kept entries in the order of the file. */
    List<LogEntry> entries() {
        return farthestFirst.stream()
                .map(Candidate::entry)
                .sorted(Comparator.comparingLong(LogEntry::line))
                .toList();
    }

    private double distance(long time) {
        if (time != lastTime) {
            lastTime = time;
            lastDistance = Double.MAX_VALUE;
            for (Moment moment : moments) {
                lastDistance = Math.min(lastDistance, Math.abs(time - moment.nanos() / 1e3) / moment.weight());
            }
        }
        return lastDistance;
    }
}

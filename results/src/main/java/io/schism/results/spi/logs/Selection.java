package io.schism.results.spi.logs;

import io.schism.results.spi.logs.MergedLog.Moment;
import io.schism.results.spi.logtext.LogLine.Level;
import java.util.ArrayList;
import java.util.Arrays;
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

    /** The moments of one weight, in microseconds and ascending order. */
    private record Moments(double weight, double[] times) {
        double distance(long time) {
            int found = Arrays.binarySearch(times, (double) time);
            int next = found >= 0 ? found : -found - 1;
            double before = next > 0 ? time - times[next - 1] : Double.MAX_VALUE;
            double after = next < times.length ? times[next] - time : Double.MAX_VALUE;
            return Math.min(before, after) / weight;
        }
    }

    private final List<Moments> moments = new ArrayList<>();
    private final long maxBytes;
    private final PriorityQueue<Candidate> farthestFirst =
            new PriorityQueue<>(Comparator.comparingDouble(Candidate::distance).reversed());
    private long bytes;

    /** The distance of the nearest entry that did not fit. Keeping a more distant one would leave holes. */
    private double cutoff = REACH;

    Selection(List<Moment> moments, long maxBytes) {
        moments.stream().map(Moment::weight).distinct().forEach(weight -> {
            double[] times = moments.stream()
                    .filter(moment -> moment.weight() == weight)
                    .mapToDouble(moment -> moment.nanos() / 1e3)
                    .sorted()
                    .toArray();
            this.moments.add(new Moments(weight, times));
        });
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
        double distance = Double.MAX_VALUE;
        for (Moments ofOneWeight : moments) {
            distance = Math.min(distance, ofOneWeight.distance(time));
        }
        return distance;
    }
}

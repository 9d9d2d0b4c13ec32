package io.schism.lockstep.spi.process;

import java.lang.StackWalker.StackFrame;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parks the strands of one {@link VirtualProcess} at the sites that a {@link SiteMarker} has named, and keeps them
 * parked across steps. Needs no locks, because the engine and the strands of a process never run at the same time.
 */
public final class Preemption {
    /** A race needs a write, and reads are far more frequent, so the sites next to a write weigh more. */
    static final double WRITE = 1;

    static final double READ = 0.2;

    /** Lowers the weight of a site under a shared lock, where parking mostly just blocks the other threads. */
    private static final double UNDER_LOCK = 0.5;

    private static final int MAX_CHOSEN = 2;

    /**
     * The highest {@code skip} of a chosen site. Shrinking changes the number of arrivals, which breaks high counts.
     */
    private static final int MAX_CHOSEN_SKIP = 3;

    /**
     * These classes are not rewritten and call back under a real lock, so parking in their callbacks could block the
     * whole process.
     */
    private static final Pattern LOCKING = Pattern.compile(
            "java\\.(io\\.|nio\\.|lang\\.(ClassLoader|StringBuffer|Throwable)|util\\.(logging\\.|Hashtable|Vector"
                    + "|Collections\\$Synchronized|concurrent\\.(ConcurrentHashMap|CopyOnWrite|\\w*Blocking|DelayQueue)))");

    /** The traps that no strand has parked at yet, by the name that the schedule gives their site. */
    private final Map<String, Armed> armed = new LinkedHashMap<>();

    private final Map<String, Integer> arrivalsInStep = new HashMap<>();
    private final Map<Strand, String> parked = new LinkedHashMap<>();
    private final List<Stop> stops = new ArrayList<>();
    private @Nullable Chooser chooser;

    /** The only thread that has acquired each monitor or lock; empty once there are two. */
    private final IdentityHashMap<Object, Optional<Thread>> owners = new IdentityHashMap<>();

    /** Decides where threads park although no site is armed. */
    public interface Chooser {
        /** Parks no thread. */
        Chooser NOWHERE = (site, weight) -> false;

        /** Returns whether a thread parks. The weight, from 0 to 1, estimates how likely a race is at this arrival. */
        boolean parksAt(String site, double weight);
    }

    /**
     * A strand at a site.
     *
     * @param stack its frames, innermost first
     */
    public record Arrival(String site, List<StackTraceElement> stack) {

        /** Returns the file and the line, such as {@code Server.java:12}. */
        public String source() {
            StackTraceElement top = stack.get(0);
            return top.getLineNumber() > 0 ? top.getFileName() + ":" + top.getLineNumber() : "unknown";
        }
    }

    /**
     * Where to park a strand.
     *
     * @param sites accepts the names of one place, which can have none or several in another build
     * @param skip how many arrivals to pass over
     * @param counts rejects the arrivals that are neither parked nor counted
     */
    public record Trap(Predicate<String> sites, int skip, Predicate<Arrival> counts) {

        /** Creates a trap that counts every arrival. */
        public Trap(String site, int skip) {
            this(site::equals, skip, arrival -> true);
        }
    }

    /**
     * A strand has been parked.
     *
     * @param name the name of the site in the schedule, which may be that of another build
     * @param chosen whether a {@link Chooser} parked it, although the site was not armed
     * @param skip how many arrivals were passed over since the site was armed or, if it was chosen, in the step
     * @param skipped those arrivals; empty if it was chosen, because walking every stack would take too long
     */
    public record Stop(String name, Arrival arrival, boolean chosen, int skip, List<Arrival> skipped) {}

    private record Armed(String name, Trap trap, List<Arrival> skipped) {}

    Preemption() {}

    /** Sets a trap under the name that the schedule gives its site. Returns false if that name is already armed. */
    public boolean arm(String name, Trap trap) {
        return armed.putIfAbsent(name, new Armed(name, trap, new ArrayList<>())) == null;
    }

    /** Begins a step, in which a thread also parks at any site that the chooser accepts. */
    public void beginStep(@Nullable Chooser newChooser) {
        chooser = newChooser;
        arrivalsInStep.clear();
    }

    /** Disarms a site and resumes its threads; an empty name selects all sites. Returns whether any matched. */
    public boolean resume(String site) {
        Predicate<String> named = other -> site.isEmpty() || site.equals(other);
        boolean disarmed = armed.keySet().removeIf(named);
        return parked.values().removeIf(named) || disarmed;
    }

    /** Returns the sites of the parked threads, oldest first. */
    public List<String> parked() {
        return List.copyOf(parked.values());
    }

    /** Forgets the objects of a disposed process. */
    void clear() {
        chooser = null;
        armed.clear();
        parked.clear();
        owners.clear();
    }

    /** Returns the stops since the last call. */
    public List<Stop> takeStops() {
        List<Stop> taken = List.copyOf(stops);
        stops.clear();
        return taken;
    }

    /** Precedes each read of a volatile field, atomic variable, future, queue or map in the library. */
    public static void beforeRead(String site) {
        before(site, READ);
    }

    /** Precedes each change of these, and each use of a monitor or lock. */
    public static void beforeWrite(String site) {
        before(site, WRITE);
    }

    /**
     * Precedes each call within the library. Many accesses hide in getters with dozens of callers, so only the call
     * that follows tells those places apart. Further calls before the next access are equivalent to it, and are never
     * chosen.
     */
    public static void beforeCall(String site) {
        before(site, 0);
    }

    private static void before(String site, double access) {
        Strand strand = Strand.current();
        if (strand != null) {
            strand.process.preemption.arrive(strand, site, Math.max(access, strand.lastAccess));
            strand.lastAccess = access;
        }
    }

    /** Notes that a strand has acquired a monitor or a lock. */
    void acquired(Strand strand, Object lock) {
        if (chooser != null) {
            owners.merge(
                    lock,
                    Optional.of(strand.identity),
                    (first, latest) -> first.equals(latest) ? first : Optional.empty());
        }
    }

    private boolean anyShared(List<?> locks) {
        for (Object lock : locks) {
            if (Optional.empty().equals(owners.get(lock))) {
                return true;
            }
        }
        return false;
    }

    private void arrive(Strand strand, String site, double weight) {
        strand.passedSite();
        boolean trapped = !armed.isEmpty() && checkTraps(strand, site);
        if (!trapped && chooser != null && parked.size() < MAX_CHOSEN) {
            int earlier = arrivalsInStep.merge(site, 1, Integer::sum) - 1;
            if (weight > 0
                    && earlier <= MAX_CHOSEN_SKIP
                    && chooser.parksAt(
                            site, anyShared(strand.monitors) || anyShared(strand.locks) ? weight * UNDER_LOCK : weight)
                    && !parked.containsValue(site)) {
                park(strand, new Stop(site, arrivalAt(site), true, earlier, List.of()));
            }
        }
    }

    /** Counts or parks a strand that has arrived at a site, and returns whether the site has a trap. */
    private boolean checkTraps(Strand strand, String site) {
        for (Armed candidate : armed.values()) {
            if (candidate.trap().sites().test(site)) {
                arriveAtTrap(strand, candidate, arrivalAt(site));
                return true;
            }
        }
        return false;
    }

    private void arriveAtTrap(Strand strand, Armed reached, Arrival arrival) {
        Trap trap = reached.trap();
        if (!trap.counts().test(arrival)) {
            return;
        }
        if (reached.skipped().size() < trap.skip()) {
            reached.skipped().add(arrival);
        } else {
            park(strand, new Stop(reached.name(), arrival, false, trap.skip(), reached.skipped()));
        }
    }

    private static Arrival arrivalAt(String site) {
        return new Arrival(
                site,
                StackWalker.getInstance()
                        .walk(all -> all.dropWhile(frame -> frame.getClassName().equals(Preemption.class.getName()))
                                .takeWhile(frame -> !frame.getClassName().equals(Carrier.class.getName()))
                                .map(StackFrame::toStackTraceElement)
                                .toList()));
    }

    private void park(Strand strand, Stop stop) {
        if (strand.process.unwinding() || stop.arrival().stack().stream().anyMatch(Preemption::mustNotBlock)) {
            return;
        }
        armed.remove(stop.name());
        parked.put(strand, stop.name());
        stops.add(stop);
        strand.awaitUninterruptibly(() -> !parked.containsKey(strand));
    }

    /** The scheduler runs the library's code when it evaluates the condition of a waiting strand. */
    private static boolean mustNotBlock(StackTraceElement frame) {
        return frame.getMethodName().equals("<clinit>")
                || frame.getClassName().equals(VirtualProcess.class.getName())
                || LOCKING.matcher(frame.getClassName()).lookingAt();
    }
}

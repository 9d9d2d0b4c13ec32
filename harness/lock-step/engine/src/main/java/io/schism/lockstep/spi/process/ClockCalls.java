package io.schism.lockstep.spi.process;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Calendar;
import java.util.GregorianCalendar;
import java.util.Locale;
import java.util.TimeZone;
import java.util.concurrent.TimeUnit;

/** The clock of a {@link VirtualProcess}. Public only because rewritten classes call it. */
public final class ClockCalls {
    private ClockCalls() {}

    @Replaces(System.class)
    public static long nanoTime() {
        Strand strand = Strand.current();
        return strand == null ? System.nanoTime() : strand.readClock();
    }

    @Replaces(System.class)
    public static long currentTimeMillis() {
        return Strand.current() == null ? System.currentTimeMillis() : TimeUnit.NANOSECONDS.toMillis(nanoTime());
    }

    /** Returns the delay until a time, or 0 if that has passed. */
    static long millisUntil(long epochMillis) {
        long now = currentTimeMillis();
        return Math.max(epochMillis, now) - now;
    }

    @Replaces(InstantSource.class)
    public static InstantSource system() {
        return systemUTC();
    }

    @Replaces(Clock.class)
    public static Clock system(ZoneId zone) {
        return new NodeClock(zone);
    }

    @Replaces(Clock.class)
    public static Clock systemUTC() {
        return system(ZoneOffset.UTC);
    }

    @Replaces(Clock.class)
    public static Clock systemDefaultZone() {
        return systemUTC();
    }

    @Replaces(Clock.class)
    public static Clock tickMillis(ZoneId zone) {
        return system(zone);
    }

    @Replaces(Clock.class)
    public static Clock tickSeconds(ZoneId zone) {
        return Clock.tick(system(zone), Duration.ofSeconds(1));
    }

    @Replaces(Clock.class)
    public static Clock tickMinutes(ZoneId zone) {
        return Clock.tick(system(zone), Duration.ofMinutes(1));
    }

    @Replaces(Calendar.class)
    public static Calendar getInstance() {
        return setToNow(Calendar.getInstance());
    }

    @Replaces(Calendar.class)
    public static Calendar getInstance(TimeZone zone) {
        return setToNow(Calendar.getInstance(zone));
    }

    @Replaces(Calendar.class)
    public static Calendar getInstance(Locale locale) {
        return setToNow(Calendar.getInstance(locale));
    }

    @Replaces(Calendar.class)
    public static Calendar getInstance(TimeZone zone, Locale locale) {
        return setToNow(Calendar.getInstance(zone, locale));
    }

    /** Receives each new calendar that has read the real time. */
    public static void created(GregorianCalendar calendar) {
        setToNow(calendar);
    }

    private static Calendar setToNow(Calendar calendar) {
        calendar.setTimeInMillis(currentTimeMillis());
        return calendar;
    }

    private static final class NodeClock extends Clock {
        private final ZoneId zone;

        NodeClock(ZoneId zone) {
            this.zone = zone;
        }

        @Override
        public ZoneId getZone() {
            return zone;
        }

        @Override
        public Clock withZone(ZoneId other) {
            return new NodeClock(other);
        }

        @Override
        public Instant instant() {
            return Instant.ofEpochMilli(currentTimeMillis());
        }
    }
}

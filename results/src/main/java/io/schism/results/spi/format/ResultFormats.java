package io.schism.results.spi.format;

/**
 * The versions of the results that tools write for scripts. Schism itself reads only a few of their keys, such as the
 * verdict, so they bind to maps. A key may be added within a version; any other change needs the next.
 */
public final class ResultFormats {
    /** The {@code summary.json} of a campaign. */
    public static final StoredFormat<Object> SUMMARY = StoredFormat.of(Object.class);

    /** {@code tune.json}. */
    public static final StoredFormat<Object> TUNING = StoredFormat.of(Object.class);

    private ResultFormats() {}
}

package io.schism.workloads.client;

/** Paginated range reads. All methods throw {@link StoreException} on failure. */
public interface Pages {
    /**
     * Returns up to {@code limit} keys with the prefix, in key order.
     *
     * @param after the last key of the previous page, or an empty string for the first page
     * @param revision the revision of the first page, or 0 for the latest revision
     */
    Page page(String prefix, String after, int limit, long revision);

    /**
     * One page of a list.
     *
     * @param view the entries; its revision is the store's current one, which may be later than the requested one
     * @param more whether more pages follow
     */
    record Page(Ranges.View view, boolean more) {}
}

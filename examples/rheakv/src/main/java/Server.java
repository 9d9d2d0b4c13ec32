import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import com.alipay.sofa.jraft.rhea.options.PlacementDriverOptions;
import com.alipay.sofa.jraft.rhea.options.RegionEngineOptions;
import com.alipay.sofa.jraft.rhea.options.RheaKVStoreOptions;
import com.alipay.sofa.jraft.rhea.options.RocksDBOptions;
import com.alipay.sofa.jraft.rhea.options.StoreEngineOptions;
import com.alipay.sofa.jraft.rhea.storage.StorageType;
import java.util.List;

/** Starts a RheaKV store with two regions, each a Raft group. Arguments: its {@code host:port} and data directory. */
public class Server {
    public static void main(String[] args) throws InterruptedException {
        RocksDBOptions database = new RocksDBOptions();
        database.setDbPath(args[1] + "/db");

        StoreEngineOptions store = new StoreEngineOptions();
        store.setServerAddress(JRaftUtils.getEndPoint(args[0]));
        store.setStorageType(StorageType.valueOf(System.getenv("STORAGE")));
        store.setRocksDBOptions(database);
        store.setRaftDataPath(args[1] + "/raft");
        store.setRegionEngineOptionsList(List.of(region(1, null, "2"), region(2, "2", null)));
        store.getCommonNodeOptions().setElectionTimeoutMs(Integer.parseInt(System.getenv("ELECTION_TIMEOUT_MS")));

        // The regions are fixed, so the cluster needs no placement driver.
        PlacementDriverOptions placement = new PlacementDriverOptions();
        placement.setFake(true);

        RheaKVStoreOptions options = new RheaKVStoreOptions();
        options.setInitialServerList(System.getenv("PEERS"));
        options.setStoreEngineOptions(store);
        options.setPlacementDriverOptions(placement);
        if (!new DefaultRheaKVStore().init(options)) {
            System.exit(1);
        }
        Thread.currentThread().join();
    }

    private static RegionEngineOptions region(long id, String startKey, String endKey) {
        RegionEngineOptions region = new RegionEngineOptions();
        region.setRegionId(id);
        region.setStartKey(startKey);
        region.setEndKey(endKey);
        return region;
    }
}

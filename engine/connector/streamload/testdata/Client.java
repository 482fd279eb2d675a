import com.starrocks.data.load.stream.StreamLoadDataFormat;
import com.starrocks.data.load.stream.properties.StreamLoadProperties;
import com.starrocks.data.load.stream.properties.StreamLoadTableProperties;
import com.starrocks.data.load.stream.v2.StreamLoadManagerV2;

/** Loads db.vendor with the SDK of StarRocks. */
public class Client {
    public static void main(String[] args) {
        try {
            load(args, false, "{'id':1,'name':'1','__op':0}", "{'id':9,'name':'9','__op':0}");

            var manager = load(args, true, "{'id':2,'name':'2','__op':0}", "{'id':3,'name':'3','__op':0}", "{'id':9,'__op':1}");
            var snapshot = manager.snapshot();
            require(manager.prepare(snapshot) && manager.commit(snapshot) && manager.commit(snapshot));

            manager = load(args, true, "{'id':6,'name':'rolled back','__op':0}");
            snapshot = manager.snapshot();
            require(manager.prepare(snapshot) && manager.abort(snapshot));
        } catch (Throwable e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    static void require(boolean ok) {
        if (!ok) throw new AssertionError();
    }

    static StreamLoadManagerV2 load(String[] args, boolean transaction, String... rows) {
        var table = StreamLoadTableProperties.builder().database("db").table("vendor").columns("id,name,__op")
            .streamLoadDataFormat(StreamLoadDataFormat.JSON).addProperty("format", "json").addProperty("strip_outer_array", "true");
        var properties = StreamLoadProperties.builder().loadUrls("http://" + args[0]).username(args[1]).password(args[2])
            .version("3.3.0").labelPrefix("sdk").maxRetries(0).defaultTableProperties(table.build());
        if (transaction) properties.enableTransaction();
        var manager = new StreamLoadManagerV2(properties.build(), !transaction);
        manager.init();
        for (String row : rows) manager.write(null, "db", "vendor", row.replace('\'', '"'));
        manager.flush();
        return manager;
    }
}

package seikan;

import java.io.Serializable;
import java.lang.reflect.Type;
import java.util.*;
import java.util.function.Predicate;
import org.apache.seatunnel.api.common.JobContext;
import org.apache.seatunnel.api.configuration.*;
import org.apache.seatunnel.api.configuration.util.*;
import org.apache.seatunnel.api.sink.*;
import org.apache.seatunnel.api.source.*;
import org.apache.seatunnel.api.table.catalog.*;
import org.apache.seatunnel.api.table.factory.*;
import org.apache.seatunnel.api.table.type.*;
import org.apache.seatunnel.common.constants.JobMode;
import org.apache.seatunnel.shade.com.typesafe.config.*;

/** Plugin finds a connector in its jar, and creates its source or sinks. A legacy connector has no factory that could do so. */
@SuppressWarnings({"deprecation", "unchecked"})
final class Plugin {
    private final boolean isSource;
    private final String name;
    private Throwable unloadable;

    /** The source that describeSource has created, and its tables. */
    volatile SeaTunnelSource<SeaTunnelRow, SourceSplit, Serializable> source;
    volatile List<CatalogTable> tables;

    Plugin(boolean isSource, String name) {
        this.isSource = isSource;
        this.name = name;
    }

    /** Returns a service, or null. Jars also list the services of other plugins, whose libraries may be missing. */
    private <T> T find(Class<T> type, Predicate<T> matches) {
        Iterator<T> services = ServiceLoader.load(type).iterator();
        while (true) {
            try {
                if (!services.hasNext()) return null;
                T service = services.next();
                if (matches.test(service)) return service;
            } catch (ServiceConfigurationError | LinkageError failure) {
                unloadable = failure;
            }
        }
    }

    private <T> T require(T service) {
        if (service != null) return service;
        if (unloadable != null) throw new LinkageError("cannot load " + name, unloadable);
        throw new Host.Refusal("its jar has no such plugin; copy the jar again, or correct connectors/plugin-mapping.properties");
    }

    private Factory factory() {
        Class<?> kind = isSource ? TableSourceFactory.class : TableSinkFactory.class;
        return find(Factory.class, factory -> kind.isInstance(factory) && name.equalsIgnoreCase(factory.factoryIdentifier()));
    }

    /** Returns the factory after checking the options by its rules, or null for a legacy connector, whose rules may be wrong. */
    private Factory checkedFactory(Config block) throws Exception {
        Factory factory = factory();
        if (factory == null) return null;
        Class<?> context = isSource ? TableSourceFactoryContext.class : TableSinkFactoryContext.class;
        if (factory.getClass().getMethod(isSource ? "createSource" : "createSink", context).isDefault()) return null;
        try {
            ConfigValidator.of(ReadonlyConfig.fromConfig(block)).validate(factory.optionRule());
        } catch (OptionValidationException | IllegalArgumentException invalid) {
            throw new Host.Refusal(invalid.getMessage());
        }
        return factory;
    }

    void describeOptions(Frame out) {
        Factory factory = factory();
        if (factory == null) return;
        OptionRule rule = factory.optionRule();
        for (RequiredOption group : rule.getRequiredOptions()) {
            for (Option<?> option : group.getOptions()) describe(option, group instanceof RequiredOption.AbsolutelyRequiredOptions, out);
        }
        for (Option<?> option : rule.getOptionalOptions()) describe(option, false, out);
    }

    private static void describe(Option<?> option, boolean required, Frame out) {
        Type type = option.typeReference().getType();
        Object[] choices = type instanceof Class ? ((Class<?>) type).getEnumConstants() : null;
        out.putText(option.key()).putText(type.getTypeName()).putText(option.getDescription());
        out.putText(Objects.toString(option.defaultValue(), null)).putBoolean(required);
        out.putTexts(choices == null ? Collections.emptyList() : Arrays.asList(choices));
    }

    private static Config readBlock(Frame in) {
        return ConfigFactory.parseString(in.getText());
    }

    private static JobContext readJob(Frame in) throws Exception {
        JobContext job = new JobContext(in.getLong()).setJobMode(in.getBoolean() ? JobMode.STREAMING : JobMode.BATCH);
        Api.callIfPresent(JobContext.class, job, "setEnableCheckpoint", in.getBoolean());
        return job;
    }

    void describeSource(Frame in, Frame out) throws Exception {
        Config block = readBlock(in);
        TableSourceFactory factory = (TableSourceFactory) checkedFactory(block);
        if (factory != null) {
            TableSourceFactoryContext context = new TableSourceFactoryContext(ReadonlyConfig.fromConfig(block), Api.loader());
            source = factory.<SeaTunnelRow, SourceSplit, Serializable>createSource(context).createSource();
        } else {
            source = require(find(SeaTunnelSource.class, found -> name.equalsIgnoreCase(found.getPluginName())));
            source.prepare(block);
        }
        source.setJobContext(readJob(in));
        try {
            tables = source.getProducedCatalogTables();
        } catch (UnsupportedOperationException legacy) {
            tables = Tables.of(in.getText(), source.getProducedType());
        }
        out.putBoolean(source.getBoundedness() == Boundedness.UNBOUNDED).putBoolean(SourceRun.isSingleSplit(source));
        for (CatalogTable table : tables) Tables.write(table, out);
    }

    private SeaTunnelSink<?, ?, ?, ?> legacySink() {
        return require(find(SeaTunnelSink.class, found -> name.equalsIgnoreCase(found.getPluginName())));
    }

    /** Creates no sink, because some change their target when they are created. */
    void checkSink(Frame in) throws Exception {
        if (checkedFactory(readBlock(in)) == null) legacySink();
        Tables.read(in);
    }

    /** Serializes the sink after its save modes, from which some sinks learn their table. */
    void prepareSink(Frame in, Frame out) throws Exception {
        Config block = readBlock(in);
        JobContext job = readJob(in);
        boolean keepsData = in.getBoolean();
        CatalogTable table = Tables.read(in);
        TableSinkFactory<?, ?, ?, ?> factory = (TableSinkFactory<?, ?, ?, ?>) checkedFactory(block);
        SeaTunnelSink<?, ?, ?, ?> sink;
        if (factory != null) {
            sink = factory.createSink(new TableSinkFactoryContext(table, ReadonlyConfig.fromConfig(block), Api.loader())).createSink();
            sink.setJobContext(job);
        } else {
            sink = legacySink();
            sink.prepare(block);
            sink.setJobContext(job);
            sink.setTypeInfo(table.getSeaTunnelRowType());
        }
        SaveModeHandler handler = sink instanceof SupportSaveMode ? ((SupportSaveMode) sink).getSaveModeHandler().orElse(null) : null;
        if (handler != null) applySaveModes(handler, keepsData);
        out.putBytes(Api.serialize(sink)).putBoolean(handler != null);
    }

    private static void applySaveModes(SaveModeHandler handler, boolean keepsData) throws Exception {
        try {
            Api.callIfPresent(SaveModeHandler.class, handler, "open");
            if (!keepsData) {
                handler.handleSaveMode();
                return;
            }
            boolean drops = Api.callIfPresent(SaveModeHandler.class, handler, "getSchemaSaveMode") == SchemaSaveMode.RECREATE_SCHEMA;
            if (!drops) handler.handleSchemaSaveMode();
        } finally {
            handler.close();
        }
    }
}

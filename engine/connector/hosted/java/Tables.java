package seikan;

import java.lang.reflect.*;
import java.util.*;
import org.apache.seatunnel.api.table.catalog.*;
import org.apache.seatunnel.api.table.type.*;

/** Tables reads and writes the definitions of tables, like tables.go. */
@SuppressWarnings("deprecation")
final class Tables {
    private static final String CATALOG = "seikan";

    private Tables() {}

    /** Returns the tables of a source that only has a type. */
    static List<CatalogTable> of(String name, SeaTunnelDataType<?> type) {
        if (type instanceof MultipleRowType) {
            List<CatalogTable> tables = new ArrayList<>();
            for (Map.Entry<String, SeaTunnelRowType> table : (MultipleRowType) type) tables.addAll(of(table.getKey(), table.getValue()));
            return tables;
        }
        SeaTunnelRowType row = (SeaTunnelRowType) type;
        TableSchema.Builder schema = TableSchema.builder();
        for (int i = 0; i < row.getTotalFields(); i++) schema.column(column(row.getFieldName(i), row.getFieldType(i), 0, null, true, null));
        TableIdentifier id = TableIdentifier.of(CATALOG, TablePath.of(name));
        return Collections.singletonList(CatalogTable.of(id, schema.build(), new HashMap<>(), new ArrayList<>(), null));
    }

    private static Column column(String name, SeaTunnelDataType<?> type, long length, Integer scale, boolean nullable, String comment) {
        try {
            return PhysicalColumn.of(name, type, length == 0 ? null : Long.valueOf(length), scale, nullable, null, comment);
        } catch (NoSuchMethodError olderRelease) {
            return PhysicalColumn.of(name, type, Integer.valueOf((int) Math.min(length, Integer.MAX_VALUE)), nullable, null, comment);
        }
    }

    private static long property(Column column, String getter) throws Exception {
        Number value = (Number) Api.callIfPresent(Column.class, column, getter);
        return value == null ? 0 : value.longValue();
    }

    /** Returns the columns of which a row has values. */
    static List<Column> columns(CatalogTable table) {
        List<Column> columns = new ArrayList<>(table.getTableSchema().getColumns());
        columns.removeIf(column -> !column.isPhysical());
        return columns;
    }

    static boolean hasNanos(Column column) throws Exception {
        return property(column, "getScale") > 6;
    }

    private static <T> List<T> orEmpty(List<T> list) {
        return list == null ? Collections.emptyList() : list;
    }

    static void write(CatalogTable table, Frame out) throws Exception {
        TableIdentifier id = table.getTableId();
        out.putText(id.getDatabaseName()).putText(id.getSchemaName()).putText(id.getTableName()).putText(table.getComment());
        out.putLong(columns(table).size());
        for (Column column : columns(table)) {
            out.putText(column.getName()).putText(column.getComment()).putBoolean(column.isNullable());
            out.putLong(property(column, "getColumnLength")).putBoolean(hasNanos(column));
            writeType(column.getDataType(), out);
        }
        PrimaryKey key = table.getTableSchema().getPrimaryKey();
        out.putText(key == null ? null : key.getPrimaryKey());
        out.putTexts(orEmpty(key == null ? null : key.getColumnNames()));
        out.putTexts(orEmpty(table.getPartitionKeys()));
        for (ConstraintKey constraint : orEmpty(table.getTableSchema().getConstraintKeys())) {
            List<String> names = new ArrayList<>();
            for (ConstraintKey.ConstraintKeyColumn column : constraint.getColumnNames()) names.add(column.getColumnName());
            out.putText(constraint.getConstraintType().name()).putText(constraint.getConstraintName()).putTexts(names);
        }
        out.putNull();
    }

    static CatalogTable read(Frame in) throws Exception {
        TableIdentifier id = TableIdentifier.of(CATALOG, in.getText(), in.getText(), in.getText());
        String tableComment = in.getText();
        TableSchema.Builder schema = TableSchema.builder();
        for (int n = in.getInt(); n > 0; n--) {
            String name = in.getText();
            String comment = in.getText();
            boolean nullable = in.getBoolean();
            long length = in.getLong();
            int fraction = in.getBoolean() ? 9 : 6;
            SeaTunnelDataType<?> type = readType(in);
            Integer scale = type instanceof LocalTimeType && type.getSqlType() != SqlType.DATE ? Integer.valueOf(fraction) : null;
            if (type instanceof DecimalType) {
                length = ((DecimalType) type).getPrecision();
                scale = ((DecimalType) type).getScale();
            }
            schema.column(column(name, type, length, scale, nullable, comment));
        }
        PrimaryKey key = PrimaryKey.of(in.getText(), in.getTexts());
        if (!key.getColumnNames().isEmpty()) schema.primaryKey(key);
        List<String> partitionKeys = in.getTexts();
        while (!in.skipNull()) {
            ConstraintKey.ConstraintType kind = ConstraintKey.ConstraintType.valueOf(in.getText());
            String name = in.getText();
            List<ConstraintKey.ConstraintKeyColumn> columns = new ArrayList<>();
            for (String column : in.getTexts()) columns.add(ConstraintKey.ConstraintKeyColumn.of(column, ConstraintKey.ColumnSortType.ASC));
            schema.constraintKey(ConstraintKey.of(kind, name, columns));
        }
        return CatalogTable.of(id, schema.build(), new HashMap<>(), partitionKeys, tableComment, CATALOG);
    }

    /** The result of getElementType differs between releases. */
    static SeaTunnelDataType<?> elementOf(SeaTunnelDataType<?> array) throws Exception {
        return (SeaTunnelDataType<?>) Api.callIfPresent(ArrayType.class, (ArrayType<?, ?>) array, "getElementType");
    }

    private static void writeType(SeaTunnelDataType<?> type, Frame out) throws Exception {
        out.putText(type.getSqlType().name());
        if (type instanceof DecimalType) {
            out.putLong(((DecimalType) type).getPrecision()).putLong(((DecimalType) type).getScale());
        } else if (type instanceof ArrayType) {
            writeType(elementOf(type), out);
        } else if (type instanceof MapType) {
            writeType(((MapType<?, ?>) type).getKeyType(), out);
            writeType(((MapType<?, ?>) type).getValueType(), out);
        } else if (type instanceof SeaTunnelRowType) {
            out.putTexts(Arrays.asList(((SeaTunnelRowType) type).getFieldNames()));
            for (SeaTunnelDataType<?> field : ((SeaTunnelRowType) type).getFieldTypes()) writeType(field, out);
        }
    }

    private static SeaTunnelDataType<?> readType(Frame in) throws Exception {
        String name = in.getText();
        switch (name) {
            case "DECIMAL":
                return new DecimalType(in.getInt(), in.getInt());
            case "ARRAY":
                return arrayOf(readType(in));
            case "MAP":
                return new MapType<>(readType(in), readType(in));
            case "ROW":
                String[] names = in.getTexts().toArray(new String[0]);
                SeaTunnelDataType<?>[] types = new SeaTunnelDataType<?>[names.length];
                for (int i = 0; i < types.length; i++) types[i] = readType(in);
                return new SeaTunnelRowType(names, types);
            default:
                for (SeaTunnelDataType<?> type : constants("BasicType", "LocalTimeType", "PrimitiveByteArrayType", "VectorType")) {
                    if (type.getSqlType().name().equals(name)) return type;
                }
                throw lacking(name);
        }
    }

    private static SeaTunnelDataType<?> arrayOf(SeaTunnelDataType<?> element) throws Exception {
        for (SeaTunnelDataType<?> type : constants("ArrayType")) {
            if (elementOf(type).equals(element)) return type;
        }
        Constructor<?> constructor = ArrayType.class.getDeclaredConstructors()[0];
        if (!constructor.getParameterTypes()[1].isInstance(element)) throw lacking("ARRAY<" + element.getSqlType() + ">");
        constructor.setAccessible(true);
        return (SeaTunnelDataType<?>) constructor.newInstance(Array.newInstance(element.getTypeClass(), 0).getClass(), element);
    }

    private static Host.Refusal lacking(String type) {
        return new Host.Refusal("its release of SeaTunnel has no type " + type + "; convert the column or leave it out with a transform");
    }

    /** Returns the types that some classes declare, because connectors compare types by identity. */
    private static List<SeaTunnelDataType<?>> constants(String... classes) throws Exception {
        List<SeaTunnelDataType<?>> types = new ArrayList<>();
        for (String name : classes) {
            try {
                for (Field field : Class.forName("org.apache.seatunnel.api.table.type." + name).getFields()) {
                    if (field.get(null) instanceof SeaTunnelDataType) types.add((SeaTunnelDataType<?>) field.get(null));
                }
            } catch (ClassNotFoundException olderRelease) {
                continue;
            }
        }
        return types;
    }
}

package hdfs

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"os"
	"reflect"
	"strings"

	"github.com/colinmarc/hdfs/v2"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoregistry"

	"seikan/storage/interrupt"
)

// RenameIfAbsent moves a file within its directory, or fails with os.ErrExist. The NameNode decides, so it also excludes other programs.
func (f *Files) RenameIfAbsent(ctx context.Context, from, to string) error {
	// The library's Rename always overwrites, and it exports neither its connection nor its messages.
	field := reflect.ValueOf(f.store.client).Elem().FieldByName("namenode")
	namenode := reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem().Interface().(interface {
		Execute(method string, request, response proto.Message) error
	})
	in, noRequest := protoregistry.GlobalTypes.FindMessageByName("hadoop.hdfs.Rename2RequestProto")
	out, noResponse := protoregistry.GlobalTypes.FindMessageByName("hadoop.hdfs.Rename2ResponseProto")
	text, err := json.Marshal(map[string]any{"src": f.store.at(from), "dst": f.store.at(to), "overwriteDest": false})
	if err = cmp.Or(noRequest, noResponse, err); err != nil {
		return err
	}
	request := in.New().Interface()
	if err := protojson.Unmarshal(text, request); err != nil {
		return err
	}
	_, err = interrupt.Call(ctx, func() (any, error) { return nil, namenode.Execute("rename2", request, out.New().Interface()) }, nil)
	var refused hdfs.Error
	if errors.As(err, &refused) && strings.HasSuffix(refused.Exception(), ".FileAlreadyExistsException") {
		return os.ErrExist
	}
	return err
}

package httpapi

import (
	"path"
	"reflect"
	"strings"

	"github.com/danielgtaylor/huma/v2"
)

const modulePath = "github.com/futago/futago"

// schemaPrefixes pins the names of schemas, which generated clients use, so that a package can move.
// It has the packages whose prefix is not their own name.
var schemaPrefixes = map[string]string{
	modulePath + "/internal/futago":          "",
	modulePath + "/internal/host/processlog": "",
	modulePath + "/internal/node":            "",
}

// schemaName prefixes a type's name with that of its package, because all schemas share one name space.
// The bodies that routes declare themselves have no prefix, and neither have the types of libraries.
func schemaName(t reflect.Type, hint string) string {
	name := huma.DefaultSchemaNamer(t, hint)
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if prefix, isPinned := schemaPrefixes[t.PkgPath()]; isPinned {
		return prefix + name
	}
	folder, isOurs := strings.CutPrefix(t.PkgPath(), modulePath+"/")
	if !isOurs || strings.HasPrefix(folder, "httpapi") {
		return name
	}
	pkg := path.Base(folder)
	return strings.ToUpper(pkg[:1]) + pkg[1:] + name
}

package httpapi

import (
	"path"
	"reflect"
	"strings"

	"github.com/danielgtaylor/huma/v2"
)

// schemaName prefixes the types of internal packages with their package's name, because
// all schemas share one name space. The bodies that routes declare themselves have no prefix.
func schemaName(t reflect.Type, hint string) string {
	name := huma.DefaultSchemaNamer(t, hint)
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	internal := strings.Contains(t.PkgPath(), "/internal/") || strings.Contains(t.PkgPath(), "/probes/")
	if !internal || strings.Contains(t.PkgPath(), "/httpapi/") {
		return name
	}
	pkg := path.Base(t.PkgPath())
	return strings.ToUpper(pkg[:1]) + pkg[1:] + name
}

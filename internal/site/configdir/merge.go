package configdir

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// merge returns one text for each kind, with its secrets resolved.
func (r *Resolver) merge(ctx context.Context, files map[string][]source, warn func(string)) (map[string][]byte, error) {
	needsResolver := func(file string) bool {
		return slices.ContainsFunc(files[file], func(s source) bool { return NeedsResolver(s.text) })
	}
	merged := map[string][]byte{}
	for _, file := range standardFiles() {
		sources := files[file]
		if len(sources) == 0 {
			continue
		}
		// Units declare which variables of a trigger are secret.
		neededByTriggers := file == fileOf(kinds.JobUnits) && needsResolver(fileOf(kinds.Triggers))
		if len(sources) == 1 && !needsResolver(file) && !neededByTriggers {
			merged[file] = sources[0].text
			continue
		}
		var err error
		if file == repositoryFile {
			merged[file], err = r.mergeRepositories(sources)
		} else {
			merged[file], err = r.mergeObjects(typeOf(file), sources)
		}
		if err != nil {
			return nil, err
		}
	}
	return merged, r.Check(ctx, warn)
}

func fileOf(k resource.Kind) string { return section{k, k.Describe()}.file() }

// typeOf returns the type of the documents in a standard file other than that of the repository.
func typeOf(file string) reflect.Type {
	for _, s := range sections() {
		if s.file() == file {
			return s.kind.Type()
		}
	}
	return reflect.TypeFor[resource.Target]()
}

func (r *Resolver) mergeObjects(t reflect.Type, sources []source) ([]byte, error) {
	var docs [][]byte
	definedIn := map[string]string{}
	for _, s := range sources {
		list := reflect.New(reflect.SliceOf(t)).Elem()
		if err := r.ReadList(s.path, s.text, list); err != nil {
			return nil, fmt.Errorf("%s: %w", s.name, err)
		}
		for i := range list.Len() {
			doc, err := encode(list.Index(i).Addr())
			if err != nil {
				return nil, fmt.Errorf("%s: %w", s.name, err)
			}
			name := nameOf(doc)
			first, twice := definedIn[name]
			if twice && first != s.name && name != "" && t != reflect.TypeFor[resource.Target]() {
				return nil, futago.Errorf(futago.CodeInvalid, "%s: the name %q is also defined in %s", s.name, name, first)
			}
			definedIn[name], docs = s.name, append(docs, doc)
		}
	}
	return bytes.Join(docs, []byte("\n")), nil
}

func (r *Resolver) mergeRepositories(sources []source) ([]byte, error) {
	var all futago.Repository
	for _, s := range sources {
		part, err := ReadOne[futago.Repository](r, s.path, s.text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", s.name, err)
		}
		all.Revision = max(all.Revision, part.Revision)
		all.Nodes = append(all.Nodes, part.Nodes...)
		all.Scopes = append(all.Scopes, part.Scopes...)
	}
	return Encode(&all)
}

// ReadOne is [Read] for a file that must have exactly one document.
func ReadOne[T any](r *Resolver, path string, text []byte) (v T, _ error) {
	list, err := Read[T](r, path, text)
	if err != nil {
		return v, err
	}
	if len(list) != 1 {
		return v, futago.Errorf(futago.CodeInvalid, "the file has %d documents", len(list)).WithAction("put exactly one there")
	}
	return list[0], nil
}

// Encode returns the JSON of an object with its secrets in plain text, and spoils the object.
func Encode[T any](v *T) (json.RawMessage, error) { return encode(reflect.ValueOf(v)) }

// namesOf returns, by standard name, the files that messages name in its place.
func namesOf(files map[string][]source) map[string]string {
	const most = 3
	names := map[string]string{}
	for file, sources := range files {
		var list []string
		for _, s := range sources[:min(len(sources), most)] {
			list = append(list, s.name)
		}
		if len(sources) > most {
			list = append(list, "…")
		}
		names[file] = strings.Join(list, ", ")
	}
	return names
}

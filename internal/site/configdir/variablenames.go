package configdir

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/text/secretref"
)

var notInVariableName = regexp.MustCompile(`[^A-Z0-9]+`)

// variables returns those of a place. With unique, the names also have a hash of the place.
func (p secretPlace) variables(unique bool) (list []Variable) {
	name := "SECRET_" + strings.Trim(notInVariableName.ReplaceAllString(strings.ToUpper(p.object+"/"+p.field), "_"), "_")
	if unique {
		sum := sha256.Sum256([]byte(p.object + "/" + p.field))
		name += fmt.Sprintf("_%X", sum[:3])
	}
	for i := range p.secrets {
		v := Variable{name, p.object, p.field}
		if p.secrets > 1 {
			v.Env += fmt.Sprint("_", i+1)
		}
		list = append(list, v)
	}
	return list
}

// nameVariables returns the variables of each place. A place keeps the names of the earlier export,
// so that adding an object renames no other's variable. Of the other places whose names would be
// equal, the first in byte order gets the plain name, and the rest get a hash.
func nameVariables(places []secretPlace, earlier map[Variable]bool) [][]Variable {
	taken := map[string]bool{}
	for v := range earlier {
		taken[v.Env] = true
	}
	order := make([]int, len(places))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int {
		return slices.Compare([]string{places[a].object, places[a].field}, []string{places[b].object, places[b].field})
	})
	named := make([][]Variable, len(places))
	for _, i := range order {
		plain := places[i].variables(false)
		hashed := places[i].variables(true)
		belongsToAnother := func(v Variable) bool { return taken[v.Env] && !earlier[v] }
		named[i] = plain
		if earlier[hashed[0]] || slices.ContainsFunc(plain, belongsToAnother) {
			named[i] = hashed
		}
		for _, v := range named[i] {
			taken[v.Env] = true
		}
	}
	return named
}

// earlierVariables returns the variables in the files that an export to dir replaces.
// A file that is missing or invalid has none.
func earlierVariables(dir string) map[Variable]bool {
	found := map[Variable]bool{}
	names := map[string][]string{} // by the token that stands for a reference
	note := func(object, field, token string) {
		for _, name := range names[token] {
			found[Variable{name, object, field}] = true
		}
	}
	read := func(file string, list reflect.Value) {
		text, _ := os.ReadFile(filepath.Join(dir, file))
		_ = yamljson.ReadWithReferences(text, list, func(ref secretref.Reference) string {
			token := futago.SealedPrefix + newKey() // a futago.Secret encodes only such text
			names[token] = ref.Env
			return token
		})
	}

	var repositories []futago.Repository
	read(repositoryFile, reflect.ValueOf(&repositories).Elem())
	for _, r := range repositories {
		for _, n := range r.Nodes {
			_, _ = n.WithSecrets(func(field string, s futago.Secret) (futago.Secret, error) { // it never fails
				note("nodes/"+string(n.ID), field, string(s))
				return s, nil
			})
		}
	}
	for _, s := range sections() {
		list := reflect.New(reflect.SliceOf(s.kind.Type())).Elem()
		read(s.file(), list)
		for _, object := range list.Seq2() {
			doc, _ := encode(object.Addr()) // without it, the object has no strings
			for _, f := range stringsOf(doc) {
				note(path.Join(s.name(), nameOf(doc)), f.label, f.text)
			}
		}
	}
	return found
}

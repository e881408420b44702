package device

import (
	"cmp"
	"embed"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/resource/yamljson"
)

//go:embed profiles/*.yaml
var files embed.FS

// Shipped returns the profiles in the binary, by name. Callers must not change them.
func Shipped() (list []*Profile) {
	for _, p := range shipped() {
		list = append(list, p.Profile)
	}
	return list
}

// shipped panics on an invalid file, which the package's tests would have found.
var shipped = sync.OnceValue(func() (all []*program) {
	names, _ := fs.Glob(files, "profiles/*.yaml") // the pattern is valid
	for _, name := range names {
		text, _ := files.ReadFile(name) // it is embedded
		list, err := yamljson.Read[Profile](text)
		for i := 0; err == nil && i < len(list); i++ {
			var p *program
			p, err = compile(&list[i])
			all = append(all, p)
		}
		if err != nil {
			panic(fmt.Sprintf("%s: %v", name, err))
		}
	}
	slices.SortFunc(all, func(a, b *program) int { return strings.Compare(a.Name, b.Name) })
	return all
})

// Set is compiled profiles. It is immutable, and all checks share it.
type Set struct {
	programs []*program
	resolve  func(oid string) (string, error)

	// enumerates says that the columns of MIBs are sensors too. uploaded has the site's, by enterprise.
	enumerates bool
	uploaded   map[string][]*source
	labels     map[string]mib.Labels // see [MIBs.Labels]
}

// NewSet returns the shipped profiles, with those of a site added or in their place. Resolve
// turns an OID with a name from a MIB into a numeric one.
func NewSet(site []Profile, resolve func(oid string) (string, error)) (*Set, error) {
	s, err := Only(site, resolve)
	if err != nil {
		return nil, err
	}
	s.enumerates = !slices.ContainsFunc(site, func(own Profile) bool { return own.Name == enumerated && own.Disabled })
	for _, p := range shipped() {
		if !slices.ContainsFunc(site, func(own Profile) bool { return own.Name == p.Name }) {
			s.programs = append(s.programs, p)
		}
	}
	return s, nil
}

// Only is NewSet without the shipped profiles.
func Only(profiles []Profile, resolve func(oid string) (string, error)) (*Set, error) {
	s := &Set{resolve: resolve}
	for i := range profiles {
		p, err := compile(&profiles[i])
		if err != nil {
			return nil, fmt.Errorf("profile %s: %w", profiles[i].Name, err)
		}
		p.site = true
		if !p.Disabled {
			s.programs = append(s.programs, p)
		}
	}
	return s, nil
}

func within(oid, tree string) bool {
	return strings.HasPrefix(strings.TrimPrefix(oid, ".")+".", strings.TrimPrefix(tree, ".")+".")
}

// fit is the length of the longest entry of objects that contains a sysObjectID: 0 for a profile
// without any, and -1 if none does.
func (p *program) fit(object string) int {
	best := -min(1, len(p.Objects))
	for _, tree := range p.Objects {
		if within(object, tree) {
			best = max(best, len(tree))
		}
	}
	return best
}

// candidates returns the sources that may suit a device, the best first: by fallback, a site's
// own profiles, the closest sysObjectID, and the MIB of the device's own maker.
func (s *Set) candidates(table, object string, enterprises []string) (list []*source) {
	programs := slices.DeleteFunc(slices.Clone(s.programs), func(p *program) bool { return p.fit(object) < 0 || len(p.tables[table]) == 0 })
	first := func(a, b bool) int { return int(truthValue(b).number - truthValue(a).number) }
	own := func(p *program) bool { return p.tables[table][0].enterprise() == enterpriseOf(object) }
	slices.SortStableFunc(programs, func(a, b *program) int {
		return cmp.Or(first(!a.Fallback, !b.Fallback), first(a.site, b.site), b.fit(object)-a.fit(object), first(own(a), own(b)))
	})
	for _, p := range programs {
		for _, src := range p.tables[table] {
			if e := src.enterprise(); e == "" || len(p.Objects) > 0 || slices.Contains(enterprises, e) {
				list = append(list, src)
			}
		}
	}
	return list
}

const enterprises = internet + "4.1"

// enterpriseOf returns the enterprise number in an OID, or "".
func enterpriseOf(oid string) string {
	rest, private := strings.CutPrefix(strings.TrimPrefix(oid, "."), enterprises+".")
	if !private {
		return ""
	}
	number, _, _ := strings.Cut(rest, ".")
	return number
}

// enterprise is that of the MIB which a device must have for the source to find rows.
func (s *source) enterprise() string { return enterpriseOf(s.columns[s.rows[0]]) }

package arch

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

const (
	module = "github.com/futago/futago/"
	root   = "../../.."
)

type goPackage struct {
	ImportPath string
	Dir        string
	GoFiles    []string
	Doc        string
	Imports    []string
	Deps       []string
	Standard   bool
}

func listPackages(t *testing.T) []goPackage {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "go", "list", "-C", root, "-json=ImportPath,Dir,GoFiles,Doc,Imports,Deps,Standard", "./...").Output()
	if err != nil {
		t.Fatal(err)
	}
	var all []goPackage
	for dec := json.NewDecoder(bytes.NewReader(out)); ; {
		var p goPackage
		if err := dec.Decode(&p); errors.Is(err, io.EOF) {
			return all
		} else if err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
}

// within reports whether a package is in one of some folders, of this module or of a library.
func within(pkg string, folders ...string) bool {
	pkg = strings.TrimPrefix(pkg, module)
	return slices.ContainsFunc(folders, func(folder string) bool { return pkg == folder || strings.HasPrefix(pkg, folder+"/") })
}

// isManagerSide reports whether only a manager may link a package.
func isManagerSide(pkg string) bool {
	isServer := within(pkg, "internal") && strings.Contains(pkg+"/", "/server/")
	return isServer || within(pkg, "internal/manager", "internal/task")
}

func TestOnlyManagersLinkServers(t *testing.T) {
	for _, p := range listPackages(t) {
		if isManagerSide(p.ImportPath) || within(p.ImportPath, "cmd", "integration", "internal/demo") {
			continue
		}
		for _, imported := range p.Imports {
			if isManagerSide(imported) {
				t.Errorf("%s imports %s, which is for managers alone", p.ImportPath, imported)
			}
		}
	}
}

// order has the entries of internal/. Each may import only those after it.
var order = strings.Fields(`recovery site controller intake access monitoring alert job event failover metric run
	client cluster node config calendar resource replica fact host text limits version futago`)

// entryOf returns the entry of internal/ that holds a package.
func entryOf(pkg string) (entry string, ok bool) {
	below, ok := strings.CutPrefix(pkg, module+"internal/")
	entry, _, _ = strings.Cut(below, "/")
	return entry, ok
}

func TestInternalIsOrdered(t *testing.T) {
	for _, p := range listPackages(t) {
		entry, ok := entryOf(p.ImportPath)
		assemblesFeatures := isManagerSide(p.ImportPath) || within(p.ImportPath, "internal/demo", "internal/failover/host")
		if !ok || assemblesFeatures || isTestCode(p.ImportPath) {
			continue
		}
		place := slices.Index(order, entry)
		if place < 0 {
			t.Errorf("%s belongs to no feature: move it into one of %v", p.ImportPath, order)
			continue
		}
		for _, imported := range p.Imports {
			other, ok := entryOf(imported)
			if ok && slices.Contains(order[:place], other) {
				t.Errorf("%s imports %s, but %s may use only %v", p.ImportPath, imported, entry, order[place+1:])
			}
		}
	}
}

const (
	raft   = "github.com/hashicorp/raft"
	sqlite = "modernc.org/sqlite"
)

// guarantees say what some packages must not link, directly or not. "x/..." is x and all below it.
var guarantees = []struct {
	why      string
	packages string
	without  []string
}{
	{"the API reaches the replica only through services", "httpapi/...", []string{raft, sqlite, "store"}},
	{"apply runs without Raft, also in a restore", "store/... raftfsm/machine", []string{raft}},
	{
		"these decide without I/O, so that apply and simulations can run them",
		`raftfsm/dedup raftfsm/thirdvote/rules internal/run/lifecycle internal/job/engine internal/job/trigger internal/calendar internal/node
		internal/failover/placement internal/controller/lease internal/recovery/forecast internal/recovery/diagnosis`,
		[]string{raft, sqlite, "net/http"},
	},
	{
		"these work while there is no manager",
		`internal/controller/... internal/intake/... internal/failover/host/... internal/host/... internal/cluster/member internal/cluster/link
		internal/recovery/backup raftfsm/thirdvote/witness`,
		[]string{raft, sqlite, "store", "httpapi"},
	},
	{"the presence of agents and their transfers are not replicated", "internal/run/server/agents internal/run/server/files", []string{raft, sqlite}},
	{"agents enrol on every system", "internal/cluster/enrol", []string{"golang.org/x/sys"}},
	{
		"monitored hosts get a small program", "cmd/futago-agent",
		[]string{raft, sqlite, "github.com/prometheus", "store", "raftfsm", "httpapi", "probes/sql", "internal/controller", "internal/intake"},
	},
}

func TestGuarantees(t *testing.T) {
	all := listPackages(t)
	for _, g := range guarantees {
		for pattern := range strings.FieldsSeq(g.packages) {
			folder, isTree := strings.CutSuffix(pattern, "/...")
			found := false
			for _, p := range all {
				isCovered := p.ImportPath == module+folder || isTree && within(p.ImportPath, folder)
				if !isCovered || isTestCode(p.ImportPath) {
					continue
				}
				found = true
				if i := slices.IndexFunc(p.Deps, func(d string) bool { return within(d, g.without...) }); i >= 0 {
					t.Errorf("%s depends on %s, but %s", p.ImportPath, p.Deps[i], g.why)
				}
			}
			if !found {
				t.Errorf("no package matches %s", pattern)
			}
		}
	}
}

// owners are the packages that alone may import a library.
var owners = map[string]string{
	"github.com/cloudsoda/go-smb2":                   "raftfsm/thirdvote/smbregister probes/samba",
	"github.com/moby/ipvs":                           "internal/failover/host/resource",
	"github.com/jackc/pgx/v5":                        "internal/monitoring/checks/sqlquery",
	"github.com/go-sql-driver/mysql":                 "internal/monitoring/checks/sqlquery",
	"github.com/microsoft/go-mssqldb":                "probes/sql",
	"github.com/prometheus/prometheus/promql":        "internal/metric/timeseries",
	"github.com/prometheus/prometheus/tsdb/chunkenc": "internal/metric/timeseries",
	"go.yaml.in/yaml/v3": `internal/resource/yamljson internal/site/importer/prometheus internal/site/importer/alertmanager
		internal/monitoring/targets packaging/internal/providerspec`,
}

func isTestCode(pkg string) bool {
	isOurs := strings.HasPrefix(pkg, module)
	return isOurs && (within(pkg, "integration", "internal/test") || strings.HasSuffix(pkg, "test"))
}

func TestPackages(t *testing.T) {
	for _, p := range listPackages(t) {
		if p.Doc == "" {
			t.Errorf("package %s has no doc comment", p.ImportPath)
		}
		for _, imported := range p.Imports {
			if o, ok := owners[imported]; ok && !within(p.ImportPath, strings.Fields(o)...) {
				t.Errorf("%s imports %s, which is for %s alone", p.ImportPath, imported, o)
			}
			if isTestCode(imported) && !isTestCode(p.ImportPath) {
				t.Errorf("%s imports the test code %s", p.ImportPath, imported)
			}
			isStandard := !strings.Contains(strings.Split(imported, "/")[0], ".")
			if p.ImportPath == module+"internal/futago" && !isStandard {
				t.Errorf("the shared types import %s, which is not in the standard library", imported)
			}
		}
	}
}

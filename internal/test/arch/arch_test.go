package futago_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/futago/futago"

// rules say what a package and everything below it must not depend on,
// directly or not. They keep data flowing one way.
var rules = []struct {
	pkg  string
	deny []string
	why  string
}{
	{module, []string{"*/*"}, "the domain's words import the standard library alone"},
	{module + "/httpapi", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", module + "/store", module + "/raftfsm"}, "the API knows neither Raft nor SQL"},
	{module + "/store", []string{"github.com/hashicorp/raft", module + "/httpapi", module + "/intake"}, "the store knows no Raft"},
	{module + "/raftfsm/dedup", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", module + "/store"}, "the judgement is pure"},
	{module + "/raftfsm/runs", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", module + "/store"}, "the life of a run is pure"},
	{module + "/jobs", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", "net/http", module + "/store", module + "/raftfsm"}, "the engine of jobs is pure"},
	{module + "/triggers", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", "net/http", module + "/store", module + "/raftfsm"}, "what starts sessions is pure"},
	{module + "/groups", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", "net/http", module + "/store", module + "/raftfsm", module + "/cluster"}, "where groups run is decided purely"},
	{module + "/raftfsm/machine", []string{"github.com/hashicorp/raft", module + "/httpapi", module + "/intake"}, "apply knows entries and the store"},
	{module + "/raftfsm/thirdvote/rules", []string{"github.com/hashicorp/raft", "net/http", module + "/store"}, "the rules are pure"},
	{module + "/raftfsm/thirdvote/witness", []string{"github.com/hashicorp/raft", "modernc.org/sqlite"}, "the witness is small"},
	{module + "/intake/spool", []string{"github.com/hashicorp/raft", "modernc.org/sqlite"}, "the spool must outlive the manager"},
	{module + "/intake/udp", []string{"github.com/hashicorp/raft", "modernc.org/sqlite"}, "receivers know the spool at most"},
	{module + "/intake/syslog", []string{"github.com/hashicorp/raft", "modernc.org/sqlite"}, "receivers know the spool at most"},
	{module + "/intake/snmptrap", []string{"github.com/hashicorp/raft", "modernc.org/sqlite"}, "receivers know the spool at most"},
	{module + "/intake/customtrap", []string{"github.com/hashicorp/raft", "modernc.org/sqlite"}, "receivers know the spool at most"},
	{module + "/controller", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", module + "/store", module + "/manager", module + "/httpapi"}, "the controller outlives what it starts"},
	{module + "/controller/lease", []string{"net/http", module + "/cluster"}, "the lease is pure"},
	{module + "/cluster/link", []string{"github.com/hashicorp/raft", "modernc.org/sqlite"}, "controllers use it too"},
	{module + "/intake", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", module + "/store", module + "/manager"}, "traps are received while there is no manager"},
	{module + "/health", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", module + "/store", module + "/manager", module + "/controller", module + "/probes"}, "what is looked at is its caller's choice"},
	{module + "/groups/...", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", module + "/store", module + "/raftfsm", module + "/manager", module + "/httpapi"}, "groups outlive the manager"},
	{module + "/groups/watch", []string{module + "/cluster"}, "monitors know their host alone"},
	{module + "/repository", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", "net/http", module + "/store", module + "/raftfsm"}, "who serves what is pure"},
	{module + "/probes/...", []string{module}, "a probe knows nobody but the domain's words"},
	{module + "/monitor/...", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", module + "/store", module + "/manager", module + "/controller"}, "a monitor runs a thousand times on a host"},
	{module + "/calendar", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", "net/http", module + "/store"}, "a calendar is pure"},
	{module + "/manager/internal/...", []string{module + "/httpapi"}, "services and background tasks do not depend on the REST API"},
	{module + "/httpapi/internal/...", []string{module + "/manager", module + "/store", module + "/httpapi/console"}, "routes reach the manager only through their services"},
	{module + "/manager/forecast", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", "net/http", module + "/store"}, "a forecast is pure"},
	{module + "/manager/agents", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", module + "/store", module + "/httpapi"}, "nothing of the agents' presence is kept"},
	{module + "/manager/files", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", "net/http", module + "/store", module + "/cluster"}, "it keeps files, and knows nobody"},
	{module + "/cluster/enrol", []string{"golang.org/x/sys"}, "agents enrol on every system"},
	{module + "/manager/recovery", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", "net/http", module + "/store", module + "/client"}, "a diagnosis is pure"},
	{module + "/backup", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", module + "/store", module + "/cluster"}, "a backup is a file format"},
	{module + "/cmd/futago-agent", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", "github.com/prometheus", module + "/store", module + "/raftfsm", module + "/manager", module + "/httpapi", module + "/controller", module + "/intake", module + "/probes/sql"}, "monitored hosts get a small program"},
	{module + "/cluster", []string{"github.com/hashicorp/raft", "modernc.org/sqlite", module + "/store"}, "identity is read before there is a leader"},
}

// owners are the packages that alone may import a library.
var owners = map[string][]string{
	"github.com/cloudsoda/go-smb2":                   {module + "/raftfsm/thirdvote/smbregister", module + "/probes/samba"},
	"github.com/moby/ipvs":                           {module + "/groups/resource"},
	"github.com/jackc/pgx/v5":                        {module + "/internal/monitoring/checks/sqlquery"},
	"github.com/go-sql-driver/mysql":                 {module + "/internal/monitoring/checks/sqlquery"},
	"github.com/microsoft/go-mssqldb":                {module + "/probes/sql"},
	"github.com/prometheus/prometheus/promql":        {module + "/internal/metric/timeseries"},
	"github.com/prometheus/prometheus/tsdb/chunkenc": {module + "/internal/metric/timeseries"},
	"go.yaml.in/yaml/v3":                             {module + "/yamljson", module + "/internal/site/importer/prometheus", module + "/internal/site/importer/alertmanager", module + "/internal/monitoring/targets", module + "/packaging/internal/providerspec"},
}

// exceptions within a denied prefix.
var exceptions = map[string][]string{
	module + "/httpapi":    {module + "/raftfsm/command"},
	module + "/probes/...": {module, module + "/probes/network", module + "/internal/host/legacytls", module + "/internal/host/filesystem", module + "/internal/text/webpage", module + "/internal/text/charset", module + "/internal/monitoring/device/snmpagent", module + "/internal/monitoring/checks/sqlquery"},
}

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
	out, err := exec.CommandContext(t.Context(), "go", "list", "-json=ImportPath,Dir,GoFiles,Doc,Imports,Deps,Standard", "./...").Output()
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

func TestArchitecture(t *testing.T) {
	for _, p := range listPackages(t) {
		if p.Doc == "" {
			t.Errorf("package %s has no doc comment", p.ImportPath)
		}
		for _, r := range rules {
			if !covers(r.pkg, p.ImportPath) {
				continue
			}
			for _, d := range p.Deps {
				if denied(r.pkg, d, r.deny) {
					t.Errorf("%s depends on %s: %s", p.ImportPath, d, r.why)
				}
			}
		}
		for _, d := range p.Imports {
			if o, ok := owners[d]; ok && !slices.Contains(o, p.ImportPath) {
				t.Errorf("%s imports %s, which is for %s alone", p.ImportPath, d, strings.Join(o, " and "))
			}
		}
		for _, d := range p.Deps {
			if strings.HasPrefix(p.ImportPath, module+"/integration") || strings.HasSuffix(p.ImportPath, "test") {
				break
			}
			if strings.HasPrefix(d, module+"/integration") || strings.HasSuffix(d, "test") && strings.HasPrefix(d, module) {
				t.Errorf("%s depends on test code %s", p.ImportPath, d)
			}
		}
	}
}

// subjects are the entries of internal/. Each may import only those after it.
var subjects = []string{
	"site", "access", "monitoring", "alert", "trap", "failover", "metric", "run", "job",
	"resource", "replica", "fact", "text", "host", "test", "limits",
}

// subjectOf returns the entry of internal/ that holds a package.
func subjectOf(pkg string) (subject string, ok bool) {
	below, ok := strings.CutPrefix(pkg, module+"/internal/")
	subject, _, _ = strings.Cut(below, "/")
	return subject, ok
}

func TestSubjectsAreOrdered(t *testing.T) {
	for _, p := range listPackages(t) {
		subject, ok := subjectOf(p.ImportPath)
		if !ok {
			continue
		}
		place := slices.Index(subjects, subject)
		if place < 0 {
			t.Errorf("%s is under no subject: move it into one of %v", p.ImportPath, subjects)
			continue
		}
		for _, imported := range p.Imports {
			other, ok := subjectOf(imported)
			if ok && slices.Contains(subjects[:place], other) {
				t.Errorf("%s imports %s, but %s may use only %v", p.ImportPath, imported, subject, subjects[place+1:])
			}
		}
	}
}

// unrepeatable matches what differs between two members that apply one entry.
var unrepeatable = regexp.MustCompile(`^(time\.(Now|Since|Until|After|AfterFunc|Tick|NewTimer|NewTicker|Sleep|Local)` +
	`|context\.With(Timeout|Deadline).*|hash/maphash\.(MakeSeed|Hash)|(math/rand|math/rand/v2|crypto/rand|.*/uuid)\..*)$`)

// outsideApply are the uses that cannot change the result of an entry.
var outsideApply = map[string]string{
	"store/checkpoint.go time.NewTicker":              "checkpoints move pages, not content",
	"store/checkpoint.go time.NewTimer":               "checkpoints move pages, not content",
	"store/query.go context.WithTimeout":              "the budget of a client's query",
	"internal/node/table.go hash/maphash.MakeSeed":    "selects the shard of a map in memory",
	"internal/text/compiled/queue.go time.Now":        "ranks the searches of checks; apply runs no Search",
	"internal/text/compiled/queue.go time.Since":      "ranks the searches of checks; apply runs no Search",
	"internal/text/compiled/search.go time.Since":     "ranks the searches of checks; apply runs no Search",
	"internal/resource/yamljson/scalar.go time.Local": "reads an operator's file; entries are JSON",

	"internal/host/cpuqueue/readers.go time.After":     "the turn of a request; the store only reads its mark",
	"internal/host/cpuqueue/readers.go time.AfterFunc": "the turn of a request; the store only reads its mark",
}

// unrepeatableUses lists the clocks and random numbers that a source file names.
func unrepeatableUses(t *testing.T, file string, source any) (uses []string) {
	t.Helper()
	f, err := parser.ParseFile(token.NewFileSet(), file, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	imports := map[string]string{}
	for _, i := range f.Imports {
		pkg := strings.Trim(i.Path.Value, `"`)
		name := path.Base(strings.TrimSuffix(pkg, "/v2"))
		if i.Name != nil {
			name = i.Name.Name
		}
		if imports[name] = pkg; name == "." {
			uses = append(uses, "a dot import, which hides its uses")
		}
	}
	for n := range ast.Preorder(f) {
		if sel, ok := n.(*ast.SelectorExpr); ok {
			if x, ok := sel.X.(*ast.Ident); ok && unrepeatable.MatchString(imports[x.Name]+"."+sel.Sel.Name) {
				uses = append(uses, imports[x.Name]+"."+sel.Sel.Name)
			}
		}
	}
	return uses
}

func TestApplyIsDeterministic(t *testing.T) {
	all := listPackages(t)
	apply := all[slices.IndexFunc(all, func(p goPackage) bool { return p.ImportPath == module+"/raftfsm/machine" })]
	unused := maps.Clone(outsideApply)
	for _, p := range all {
		if p.ImportPath != apply.ImportPath && !slices.Contains(apply.Deps, p.ImportPath) {
			continue
		}
		for _, file := range p.GoFiles {
			name := strings.TrimPrefix(p.ImportPath+"/"+file, module+"/")
			for _, use := range unrepeatableUses(t, filepath.Join(p.Dir, file), nil) {
				if delete(unused, name+" "+use); outsideApply[name+" "+use] == "" {
					t.Errorf("%s uses %s, and apply imports its package: put times and IDs in the log entry", name, use)
				}
			}
		}
	}
	for use := range unused {
		t.Errorf("remove the unused exception %q", use)
	}
}

func TestApplyIsDeterministic_FindsUses(t *testing.T) {
	got := unrepeatableUses(t, "p.go", `package p
		import (clock "time"; "math/rand/v2")
		var now, n, d = clock.Now, rand.IntN(6), clock.Second`)
	if want := []string{"time.Now", "math/rand/v2.IntN"}; !slices.Equal(got, want) {
		t.Errorf("found %q, want %q", got, want)
	}
}

// covers reports whether a rule is for a package; "x/..." is for all below x.
func covers(rule, pkg string) bool {
	if above, ok := strings.CutSuffix(rule, "/..."); ok {
		return strings.HasPrefix(pkg, above+"/")
	}
	return pkg == rule
}

func denied(pkg, dep string, deny []string) bool {
	for _, x := range deny {
		if x == "*/*" {
			// Anything with a dot in its first element is outside the standard library.
			if first, _, _ := strings.Cut(dep, "/"); strings.Contains(first, ".") {
				return true
			}
			continue
		}
		if dep != x && !strings.HasPrefix(dep, x+"/") {
			continue
		}
		ok := slices.ContainsFunc(exceptions[pkg], func(e string) bool { return dep == e })
		if !ok {
			return true
		}
	}
	return false
}

// The contents of the repository root. These lists may shrink but must not grow.
const (
	rootFolders = `
		account agent atomicfile backup calendar client cluster cmd config controller demo diag diary docs
		drill groups health httpapi intake integration internal jobs manager memlimit monitor packaging
		probes quiet raftfsm replay repository rulesoff store triggers version yamljson`
	rootGoFiles = `
		account.go agent.go arch_test.go calendar.go calendar_test.go controller.go doc.go errors.go
		event.go group.go groupcheck.go groupcheck_test.go groupstate.go groupstate_test.go job.go
		job_test.go jobcheck.go jobgraph.go jobsession.go jobtext.go json_test.go member.go replay.go
		repository.go run.go run_test.go settings.go status.go switch.go switch_test.go trap.go trigger.go
		whatif.go`
)

func TestRootDoesNotGrow(t *testing.T) {
	entries, err := os.ReadDir(".")
	if err != nil {
		t.Fatal(err)
	}
	gitignore, err := os.ReadFile(".gitignore")
	if err != nil {
		t.Fatal(err)
	}
	listed := func(list, name string) bool { return slices.Contains(strings.Fields(list), name) }
	for _, e := range entries {
		switch name := e.Name(); {
		case strings.HasPrefix(name, "."), listed(string(gitignore), "/"+name+"/"): // tool state and build output
		case e.IsDir() && !listed(rootFolders, name):
			t.Errorf("new top-level folder %s: move it under internal/ or the package that owns it", name)
		case strings.HasSuffix(name, ".go") && !listed(rootGoFiles, name):
			t.Errorf("new root Go file %s: move the code under internal/ or into the existing file on its subject", name)
		}
	}
}

// TestFeatureTable checks the paths in the first table of docs/architecture.md.
func TestFeatureTable(t *testing.T) {
	page, err := os.ReadFile("docs/architecture.md")
	if err != nil {
		t.Fatal(err)
	}
	features, _, _ := strings.Cut(string(page), "## Processes")
	rows := regexp.MustCompile(`(?m)^\| .*\|$`).FindAllString(features, -1)
	if len(rows) < 2 {
		t.Fatal("the page does not begin with the table of features")
	}
	folders := []string{".", ".", "internal/manager", "httpapi", "cmd/futago"}
	quoted := regexp.MustCompile("`([^`]+)`")
	for _, row := range rows[1:] {
		cells := strings.Split(row, "|")
		for column, cell := range cells[2 : len(cells)-1] {
			for _, name := range quoted.FindAllStringSubmatch(cell, -1) {
				if _, err := os.Stat(path.Join(folders[column], name[1])); err != nil {
					t.Errorf("%s: %v", cells[1], err)
				}
			}
		}
	}
}

package upgrade

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/internal/release"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/kinds/kindstest"
	"github.com/futago/futago/internal/site/reference"
	"github.com/futago/futago/internal/test/tier"
)

// fileCommands print one object, and set it from a file.
type fileCommands struct {
	// noun has the verbs show and set.
	noun string
	// name is empty for a kind with one object.
	name string
	// export is another command that prints the object.
	export string
	// showsTable is true if show prints no YAML by default.
	showsTable bool
	// hasFlags is true if set also takes a name. The last release reads no such object from a file.
	hasFlags bool
}

// withoutFiles has the kinds that no command sets from a file, by their plural, with the command that
// could be mistaken for one. Their export is still applied.
var withoutFiles = map[string]string{
	"users":           "user set",
	"tokens":          "token set",
	"job-queues":      "job queue",
	"tzdata-releases": "tzdata set",
}

// commandsOf expects show and set of any kind that it does not know.
func commandsOf(k resource.Kind, name string) fileCommands {
	c := fileCommands{noun: reference.Topic(k.Describe()), name: name}
	switch k.Describe().Plural {
	case "nodes", "scopes":
		c.showsTable = true
		c.hasFlags = true
	case "settings/intake":
		return fileCommands{noun: "settings", showsTable: true}
	case "settings/registration":
		return fileCommands{noun: "repository rules"}
	case "groups":
		return fileCommands{noun: "group", name: name, export: "group export " + name, showsTable: true}
	case "oidc-providers":
		c.noun = "oidc"
	}
	return c
}

// TestOutputCanBeSetAgain passes what show, set -o json and export print, in the last release and
// in this one, to this release. Each must be accepted, and change nothing.
func TestOutputCanBeSetAgain(t *testing.T) {
	from := release.Latest
	tier.Lab(t)
	old, current := binaries(t, from, "")
	s := newSite(t, old)
	s.setSampleNeeds()
	objects := s.setSamples(func(info resource.Info) bool { return info.Since <= from.ClusterVersion })
	printed := s.printObjects(old, objects)
	s.run(old, "export old --dir a")

	s.must(s.upgradeFirst(current))
	s.restart("a", current)
	s.await("a", raised)
	s.must(s.healthy())
	s.lead("a", current)

	s.applyUnchanged(current, "old")
	for _, p := range printed {
		s.setUnchanged(current, p)
	}
	objects = append(objects, s.setSamples(func(info resource.Info) bool { return info.Since > from.ClusterVersion })...)
	if len(objects)+len(withoutFiles) != len(kinds.All) {
		t.Errorf("%d kinds have a sample and %d have no files, but there are %d", len(objects), len(withoutFiles), len(kinds.All))
	}
	for _, p := range s.printObjects(current, objects) {
		s.setUnchanged(current, p)
	}
	s.run(current, "export new --dir a")
	for _, o := range objects {
		s.refuseMisspelt(current, o)
	}
	for _, command := range withoutFiles {
		_, err := s.try(current, command+" shown.json --dir a")
		if err == nil {
			t.Errorf("%s accepts the name of a file", command)
		}
	}
	for _, file := range []string{"repository.yaml", "repository.json"} {
		s.run(current, "repository export "+file+" --dir a")
		for _, command := range []string{"repository import", "node set", "scope set"} {
			s.wantUnchanged(current, command+" "+file)
		}
	}
	s.applyUnchanged(current, "new")

	s.run(current, "scope set absent.yaml --dir a")
	s.run(current, "scope show absent.yaml --dir a")
}

// storedSample is an object that the command line can print and set.
type storedSample struct {
	fileCommands
	path string
}

func (s *site) putSample(path, doc string) {
	s.t.Helper()
	err := s.client("a").Do(s.t.Context(), http.MethodPut, path, "", json.RawMessage(doc), nil)
	if err != nil {
		s.t.Fatalf("%s: %v", path, err)
	}
}

// setSampleNeeds stores the objects that the samples refer to.
func (s *site) setSampleNeeds() {
	s.putSample("/api/v1/nodes/base", `{"id":"base","platform":"linux","addresses":["127.0.9.1"]}`)
	s.putSample("/api/v1/nodes/parent", `{"id":"parent","platform":"linux","addresses":["127.0.9.2"]}`)
	s.putSample("/api/v1/channels/base", `{"name":"base","webhook":{"url":"http://127.0.0.1:1/"}}`)
	s.putSample("/api/v1/jobs/base-unit", `{"id":"base-unit","alone":true,"variables":[{"name":"V","type":"secret","ask":"?"}],"jobs":[{"id":"j","approval":{"question":"q"}}]}`)
}

// setSamples stores a sample of each selected kind.
func (s *site) setSamples(selected func(resource.Info) bool) (objects []storedSample) {
	c := s.client("a")
	tomorrow := time.Now().Add(24 * time.Hour).Format(time.RFC3339)
	for _, k := range kinds.All {
		info := k.Describe()
		if k == kinds.Users || k == kinds.Tokens || !selected(info) {
			continue
		}
		path := info.Path()
		fill := strings.NewReplacer("#", "1", "$DIR", s.t.TempDir(), "$TOMORROW", tomorrow, "$REVISION", s.revisionOf(c, info))
		doc := fill.Replace(kindstest.Samples[info.Plural])
		if k == kinds.Scopes || info.Plural == "oidc-providers" { // they share their names with another kind
			doc = strings.Replace(doc, `"x"`, `"y"`, 1)
		}
		if k == kinds.Scopes { // node show then lists a scope
			doc = strings.Replace(doc, "{", `{"nodes":["x"],`, 1)
		}
		if k == kinds.JobUnits { // the upgrade writes parallel into any other unit, as the changelog says
			doc = strings.Replace(doc, "{", `{"alone":true,`, 1)
		}
		if info.Plural == "fence-devices" { // its agent is absent, which would cost a manager's host its full redundancy
			doc = strings.Replace(doc, `"host":"b"`, `"host":"base"`, 1)
		}
		name, err := info.NameOf([]byte(doc))
		s.must(err)
		if info.Only == "" {
			path += "/" + name
		}
		s.putSample(path, doc)
		if withoutFiles[info.Plural] == "" {
			objects = append(objects, storedSample{commandsOf(k, name), path})
		}
	}
	return objects
}

// revisionOf returns the revision of a kind with one object, which a change must name.
func (s *site) revisionOf(c *client.Client, info resource.Info) string {
	var stored struct{ Revision uint64 }
	if info.Only != "" {
		s.must(c.Get(s.t.Context(), info.Path(), nil, &stored))
	}
	return fmt.Sprint(stored.Revision)
}

// printedObject is the output of a command.
type printedObject struct {
	storedSample
	command, text string
	// onlyReport is true if the output has no object.
	onlyReport bool
}

// printObjects returns every form in which a program prints each object.
func (s *site) printObjects(bin string, objects []storedSample) (printed []printedObject) {
	for _, o := range objects {
		keep := func(command string, onlyReport bool) string {
			text, err := s.try(bin, command+" --dir a")
			if err != nil {
				s.t.Error(err)
				return ""
			}
			printed = append(printed, printedObject{o, command, text, onlyReport})
			return text
		}
		show := o.noun + " show " + o.name
		if !o.showsTable {
			keep(show, false)
		}
		if o.export != "" {
			keep(o.export, false)
		}
		for _, format := range []string{" -o yaml", " -o json"} {
			keep(show+format, false)
			if o.export != "" {
				keep(o.export+format, false)
			}
			s.write("shown.json", s.run(bin, cmp.Or(o.export, show)+" -o json --dir a"))
			keep(o.noun+" set shown.json"+format, false)
			if o.hasFlags {
				keep(o.noun+" set "+o.name+format, false)
				keep(o.noun+" set "+o.name+" --dry-run"+format, true)
			}
		}
	}
	return printed
}

// wantUnchanged runs a command that sets something, and checks its answer.
func (s *site) wantUnchanged(bin, command string) {
	s.t.Helper()
	out, err := s.try(bin, command+" -o json --dir a")
	var report struct{ Effect effect.Effect }
	if err == nil {
		err = json.Unmarshal([]byte(out), &report)
	}
	if err != nil || report.Effect != effect.Unchanged {
		s.t.Errorf("%s answers %q: %v", command, report.Effect, err)
	}
}

// refuseMisspelt checks that ignoring read-only fields hides no mistake.
func (s *site) refuseMisspelt(bin string, o storedSample) {
	shown := s.run(bin, o.noun+" show "+o.name+" -o json --dir a")
	s.write("misspelt.json", strings.Replace(shown, "{", `{"descrption":"d",`, 1))
	_, err := s.try(bin, o.noun+" set misspelt.json --dir a")
	if err == nil || !strings.Contains(err.Error(), "descrption") {
		s.t.Errorf("%s set does not name a misspelt field: %v", o.noun, err)
	}
}

// setUnchanged sets an output again, by the command line and, if it is one JSON object, over REST.
func (s *site) setUnchanged(bin string, p printedObject) {
	c := s.client("a")
	read := func() (fields map[string]json.RawMessage, revision json.RawMessage) {
		s.must(c.Get(s.t.Context(), p.path, nil, &fields))
		revision = fields["revision"]
		delete(fields, "revision")
		return fields, revision
	}
	// Settings advance their revision with each write, and refuse a file with an earlier one.
	current := func() string {
		_, revision := read()
		if !strings.Contains(p.path, "/settings/") {
			return p.text
		}
		return revisionField.ReplaceAllString(p.text, "${1}"+string(revision))
	}
	file := "again.yaml"
	if strings.HasSuffix(p.command, "json") {
		file = "again.json"
	}
	before, _ := read()
	s.write(file, current())
	_, err := s.try(bin, p.noun+" set "+file+" --dir a")
	if err == nil && !p.onlyReport && strings.HasPrefix(p.text, "{") {
		err = c.Do(s.t.Context(), http.MethodPut, p.path, "", json.RawMessage(current()), nil)
	}
	switch {
	case p.onlyReport:
		if err == nil || !strings.Contains(err.Error(), "futago "+p.noun+" show") {
			s.t.Errorf("the output of %s is not refused with the command to use: %v\n%s", p.command, err, p.text)
		}
	case err != nil:
		s.t.Errorf("the output of %s cannot be set: %v\n%s", p.command, err, p.text)
	default:
		s.write(file, current())
		s.wantUnchanged(bin, p.noun+" set "+file)
	}
	after, _ := read()
	if !maps.EqualFunc(before, after, slices.Equal) {
		s.t.Errorf("the output of %s has changed\n%s to\n%s", p.command, before, after)
	}
}

var revisionField = regexp.MustCompile(`(revision"?: )\d+`)

func (s *site) applyUnchanged(bin, dir string) {
	files, err := os.ReadDir(s.path(dir))
	s.must(err)
	if len(files) < len(kinds.Generic) {
		s.t.Errorf("the export %s has only %d files", dir, len(files))
	}
	_, err = s.try(bin, "apply "+dir+" --prune --exit-code --dry-run --dir a")
	if err != nil {
		s.t.Errorf("the export %s is not what is stored: %v", dir, err)
	}
	s.run(bin, "apply "+dir+" --prune --dir a")
}

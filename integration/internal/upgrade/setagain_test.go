package upgrade

import (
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

	"github.com/futago/futago/client"
	"github.com/futago/futago/integration/internal/release"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/kinds/kindstest"
	"github.com/futago/futago/internal/site/reference"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/version"
)

// fileCommands print one object, and set it from a file.
type fileCommands struct {
	show, set string
	// setPrints is false if the last release prints no object after it has set one.
	setPrints bool
	// onlyJSON is true if show prints a table otherwise.
	onlyJSON bool
}

// commandsOf returns false for a kind that the command line sets by flags. Its export is still applied.
func commandsOf(k resource.Kind, name string) (fileCommands, bool) {
	topic := reference.Topic(k.Describe())
	switch k.Describe().Plural {
	case "nodes", "scopes", "users", "tokens", "job-queues", "tzdata-releases":
		return fileCommands{}, false
	case "settings/intake":
		return fileCommands{show: "settings show", set: "settings set", setPrints: true, onlyJSON: true}, true
	case "settings/registration":
		return fileCommands{show: "repository rules show", set: "repository rules set", setPrints: true}, true
	case "groups":
		return fileCommands{show: "group export " + name, set: "group set"}, true
	case "jobs", "triggers":
		return fileCommands{show: topic + " show " + name, set: topic + " set"}, true
	case "oidc-providers":
		topic = "oidc"
	}
	return fileCommands{show: topic + " show " + name, set: topic + " set", setPrints: true}, true
}

// TestOutputCanBeSetAgain passes what show, set -o json and export print, in the last release and
// in this one, to this release. Each must be accepted, and change nothing.
func TestOutputCanBeSetAgain(t *testing.T) {
	tier.Lab(t)
	old, current := binaries(t, release.Latest, "")
	s := newSite(t, old)
	objects := s.setSamples()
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
	for i := range objects {
		objects[i].setPrints = true
	}
	for _, p := range s.printObjects(current, objects) {
		s.setUnchanged(current, p)
	}
	s.run(current, "export new --dir a")
	s.applyUnchanged(current, "new")
}

// storedSample is an object that the command line can print and set.
type storedSample struct {
	fileCommands
	path string
}

// setSamples stores a sample of each kind that the managers know.
func (s *site) setSamples() (objects []storedSample) {
	c := s.client("a")
	put := func(path, doc string) {
		s.t.Helper()
		err := c.Do(s.t.Context(), http.MethodPut, path, "", json.RawMessage(doc), nil)
		if err != nil {
			s.t.Fatalf("%s: %v", path, err)
		}
	}
	put("/api/v1/nodes/base", `{"id":"base","platform":"linux","addresses":["127.0.9.1"]}`)
	put("/api/v1/nodes/parent", `{"id":"parent","platform":"linux","addresses":["127.0.9.2"]}`)
	put("/api/v1/channels/base", `{"name":"base","webhook":{"url":"http://127.0.0.1:1/"}}`)
	put("/api/v1/jobs/base-unit", `{"id":"base-unit","variables":[{"name":"V","type":"secret","ask":"?"}],"jobs":[{"id":"j","approval":{"question":"q"}}]}`)
	tomorrow := time.Now().Add(24 * time.Hour).Format(time.RFC3339)
	for _, k := range kinds.All {
		info := k.Describe()
		if k == kinds.Users || k == kinds.Tokens || info.Since > release.Latest.ClusterVersion {
			continue
		}
		path := info.Path()
		fill := strings.NewReplacer("#", "1", "$DIR", s.t.TempDir(), "$TOMORROW", tomorrow, "$REVISION", s.revisionOf(c, info))
		doc := fill.Replace(kindstest.Samples[info.Plural])
		if k == kinds.Scopes || info.Plural == "oidc-providers" { // they share their names with another kind
			doc = strings.Replace(doc, `"x"`, `"y"`, 1)
		}
		if info.Plural == "fence-devices" { // its agent is absent, which would cost a manager's host its full redundancy
			doc = strings.Replace(doc, `"host":"b"`, `"host":"base"`, 1)
		}
		name, err := info.NameOf([]byte(doc))
		s.must(err)
		if info.Only == "" {
			path += "/" + name
		}
		put(path, doc)
		commands, hasFiles := commandsOf(k, name)
		if hasFiles {
			objects = append(objects, storedSample{commands, path})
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
}

// printObjects returns every form in which a program prints each object.
func (s *site) printObjects(bin string, objects []storedSample) (printed []printedObject) {
	for _, o := range objects {
		keep := func(command string) string {
			text := s.run(bin, command+" --dir a")
			printed = append(printed, printedObject{o, command, text})
			return text
		}
		s.write("shown.json", keep(o.show+" -o json"))
		if !o.onlyJSON {
			keep(o.show)
		}
		if o.setPrints {
			keep(o.set + " shown.json -o json")
		}
	}
	return printed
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
	before, _ := read()
	s.write("again", current())
	_, err := s.try(bin, p.set+" again --dir a")
	if err == nil && strings.HasPrefix(p.text, "{") {
		err = c.Do(s.t.Context(), http.MethodPut, p.path, "", json.RawMessage(current()), nil)
	}
	if err != nil {
		s.t.Errorf("the output of %s cannot be set: %v\n%s", p.command, err, p.text)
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

// TestEarlierProgramsAndThisRelease crosses the command line of 0.5.0, which lacks the kind pair and
// the route of whole logs, with this release.
func TestEarlierProgramsAndThisRelease(t *testing.T) {
	tier.Lab(t)
	old, current := binaries(t, release.Fifth, "")
	s := newSite(t, old)
	s.startAgent(old)
	s.until("ready", old, "run web1 --dir a -- echo ready")
	s.write("unit.yaml", "{id: chatty, jobs: [{id: a, on: web1, run: {command: 'seq 100000'}}]}")
	s.run(old, "job set unit.yaml --dir a")
	s.run(old, "job run chatty --wait --dir a")
	advice := "upgrade both managers to " + version.Number
	shown, err := s.command(t.Context(), current, "job log chatty --dir a").CombinedOutput()
	s.must(err)
	if !strings.Contains(string(shown), advice) {
		t.Errorf("the end of the log comes without the advice: %.500s", shown)
	}
	_, err = s.try(current, "job log chatty --raw --dir a")
	s.wantFault(err, advice)

	s.must(s.upgradeFirst(current))
	s.restart("a", current)
	s.await("a", raised)
	s.must(s.healthy())
	s.run(current, "export site --dir a")
	s.run(old, "apply site --dir a")
}

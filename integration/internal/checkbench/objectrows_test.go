package checkbench

import (
	"encoding/json"
	"fmt"
	"html"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// operation is one row of BenchmarkOneObject.
type operation struct {
	name string
	// run returns the CPU time of the command that it has started, if any.
	run func(*grownSite) (time.Duration, error)
	// writes says that the leader's tasks may have work afterwards.
	writes bool
	// prepare, if set, runs before each of the repeats, and is not counted.
	prepare func(s *grownSite, repeat int) error
}

// filled replaces EDIT with a number that each change has for itself.
func (s *grownSite) filled(text string) string {
	return strings.ReplaceAll(text, "EDIT", fmt.Sprint(100+s.edits))
}

var loadedPart = regexp.MustCompile(`data-load="([^"]+)"`)

// reading requests a route, or a page with the parts that it loads.
func reading(path string) operation {
	return operation{name: "GET " + path, run: func(s *grownSite) (time.Duration, error) {
		page, err := s.send(http.MethodGet, path, "")
		for _, part := range loadedPart.FindAllStringSubmatch(page, -1) {
			if _, err := s.send(http.MethodGet, html.UnescapeString(part[1]), ""); err != nil {
				return 0, err
			}
		}
		return 0, err
	}}
}

func writing(method, path, body string) operation {
	return operation{name: method + " " + path, writes: true, run: func(s *grownSite) (time.Duration, error) {
		s.edits++
		_, err := s.send(method, s.filled(path), s.filled(body))
		return 0, err
	}}
}

// removing deletes objects that it has created beforehand.
func removing(path, body string) operation {
	o := writing(http.MethodDelete, path, "")
	o.prepare = func(s *grownSite, repeat int) error {
		number := fmt.Sprint(101 + s.edits + repeat)
		_, err := s.send(http.MethodPut, strings.ReplaceAll(path, "EDIT", number), strings.ReplaceAll(body, "EDIT", number))
		return err
	}
	return o
}

// then is a write and a read that follows it, which finds no cache of the earlier state.
func (o operation) then(path string) operation {
	return operation{name: o.name + ", GET " + path, writes: true, run: func(s *grownSite) (time.Duration, error) {
		if _, err := o.run(s); err != nil {
			return 0, err
		}
		return reading(path).run(s)
	}}
}

func command(line string) operation {
	return operation{name: "futago " + line, run: func(s *grownSite) (time.Duration, error) {
		cmd := exec.CommandContext(s.Context(), filepath.Join(s.peer.Dir, "futago"), append(strings.Fields(line), "--dir", "a")...)
		var problems strings.Builder
		cmd.Dir, cmd.Stderr = s.peer.Dir, &problems
		if err := cmd.Run(); err != nil {
			return 0, fmt.Errorf("futago %s: %w: %.300s", line, err, &problems)
		}
		return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), nil
	}}
}

// applyingOneLine renames a node in the exported files, and applies them.
func applyingOneLine() operation {
	name := regexp.MustCompile(`(?m)^( *)- id: n1\n( *name: .*\n)?`)
	return operation{name: "futago apply, one changed line", writes: true, run: func(s *grownSite) (time.Duration, error) {
		s.edits++
		path := filepath.Join(s.peer.Dir, "exported", "repository.yaml")
		text, err := os.ReadFile(path)
		if err != nil || !name.Match(text) {
			return 0, fmt.Errorf("%s lacks the node n1: %w", path, err)
		}
		if err := os.WriteFile(path, name.ReplaceAll(text, []byte(s.filled("${1}- id: n1\n${1}  name: nameEDIT\n"))), 0o644); err != nil {
			return 0, err
		}
		return command("apply exported").run(s)
	}}
}

// operations are the commands, pages and writes, followed by each route that reads one object.
func (s *grownSite) operations() []operation {
	rename := writing(http.MethodPatch, "/api/v1/nodes/n7", `{"name":"nameEDIT"}`)
	silence := `{"name":"newEDIT","on":["n9"],"until":"` + time.Now().Add(day).Format(time.RFC3339) + `"}`
	monitor := `{"name":"newEDIT","on":"n9","every":"1h","ping":{"host":"127.0.0.1"}}`
	list := []operation{
		command("export exported"), command("apply exported"), applyingOneLine(),
		command("events --all"), command("events --all --csv"), command("node show n7"),
		rename, rename.then("/api/v1/status"), rename.then("/nodes/n7"),
		writing(http.MethodPatch, "/api/v1/scopes/s0", `{"description":"EDIT"}`),
		writing(http.MethodPatch, "/api/v1/monitors/m0", `{"description":"EDIT"}`),
		writing(http.MethodPatch, "/api/v1/jobs/j0", `{"description":"EDIT"}`),
		writing(http.MethodPatch, "/api/v1/triggers/t0", `{"description":"EDIT"}`),
		writing(http.MethodPatch, "/api/v1/rules/r0", `{"description":"EDIT"}`),
		writing(http.MethodPatch, "/api/v1/silences/q0", `{"comment":"EDIT"}`),
		writing(http.MethodPost, "/api/v1/template-uses", `{"template":"web-site","names":["w1"],"values":{"slow_ms":"EDIT"}}`),
		writing(http.MethodPut, "/api/v1/nodes/addedEDIT", `{"id":"addedEDIT","platform":"other"}`),
		removing("/api/v1/silences/newEDIT", silence),
		removing("/api/v1/monitors/newEDIT", monitor),
		removing("/api/v1/nodes/newEDIT", `{"id":"newEDIT","platform":"other"}`),
	}
	paths := []string{
		"/nodes/n7", "/nodes/w1", "/monitors", "/monitors/m0", "/jobs/j0", "/alerts/1", "/audit", "/timeline",
		"/api/v1/nodes/n7?situation=true", "/api/v1/jobs?limit=20",
	}
	for _, path := range append(paths, s.routesOfOneObject()...) {
		list = append(list, reading(path))
	}
	return list
}

// routesOfOneObject returns the GET routes of the OpenAPI document that name one object of a kind that the site has.
func (s *grownSite) routesOfOneObject() (list []string) {
	var document struct {
		Paths map[string]map[string]json.RawMessage
	}
	must(s.B, json.Unmarshal([]byte(s.require(http.MethodGet, "/openapi.json", "")), &document))
	objects := map[string]string{
		"nodes": "n7", "scopes": "s0", "monitors": "m0", "jobs": "j0", "triggers": "t0", "rules": "r0", "silences": "q0", "alerts": "1", "events": "100",
	}
	ofOne := regexp.MustCompile(`^/api/v1/([a-z]+)/\{\w+\}([^{]*)$`)
	for _, pattern := range slices.Sorted(maps.Keys(document.Paths)) {
		m := ofOne.FindStringSubmatch(pattern)
		if m == nil || objects[m[1]] == "" || document.Paths[pattern]["get"] == nil {
			continue
		}
		path := "/api/v1/" + m[1] + "/" + objects[m[1]] + m[2]
		if _, err := s.send(http.MethodGet, path, ""); err != nil { // it needs parameters, or another type of object
			fmt.Fprintln(os.Stdout, "not measured:", err)
			continue
		}
		list = append(list, path)
	}
	return list
}

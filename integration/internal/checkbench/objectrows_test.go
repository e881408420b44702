package checkbench

import (
	"fmt"
	"html"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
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

// filled replaces EDIT with a number that each change has for itself, and SESSION with the site's session.
func (s *grownSite) filled(text string) string {
	return strings.NewReplacer("EDIT", fmt.Sprint(100+s.edits), "SESSION", s.session).Replace(text)
}

// loadedPart matches an element that the script fills. The first group says that it is within closed details.
var loadedPart = regexp.MustCompile(`(</summary>\s*<div )?data-load="([^"]+)"(?: data-item="([^"]+)")?`)

// partsOf returns what a browser requests to show all of a page that is not closed. Items share one request.
func partsOf(page string) (paths []string) {
	items := map[string][]string{}
	for _, m := range loadedPart.FindAllStringSubmatch(page, -1) {
		switch path := html.UnescapeString(m[2]); {
		case m[1] != "":
		case m[3] != "":
			items[path] = append(items[path], m[3])
		default:
			paths = append(paths, path)
		}
	}
	for path, list := range items {
		separator := "?"
		if strings.Contains(path, "?") {
			separator = "&"
		}
		paths = append(paths, path+separator+strings.Join(list, "&"))
	}
	return paths
}

// reading requests a route, or a page with the parts that it loads.
func reading(path string) operation {
	return operation{name: "GET " + path, run: func(s *grownSite) (time.Duration, error) {
		page, err := s.send(http.MethodGet, s.filled(path), "")
		for _, part := range partsOf(page) {
			if _, err := s.send(http.MethodGet, part, ""); err != nil {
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
func (o operation) then(path string) operation { return o.and(reading(path)) }

// and is a write and another request as one row.
func (o operation) and(next operation) operation {
	return operation{name: o.name + ", " + next.name, writes: true, run: func(s *grownSite) (time.Duration, error) {
		if _, err := o.run(s); err != nil {
			return 0, err
		}
		return next.run(s)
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

// operations are the commands, pages and writes, followed by each route and page of one object.
func operations() []operation {
	rename := writing(http.MethodPatch, "/api/v1/nodes/n7", `{"name":"nameEDIT"}`)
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
		reading("/monitors"), reading("/monitors?search=m1"), reading("/audit"), reading("/timeline"),
		reading("/api/v1/nodes/n7?situation=true"), reading("/api/v1/jobs?limit=20"),
	}
	return append(list, operationsOfRoutes()...)
}

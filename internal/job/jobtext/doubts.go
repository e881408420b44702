package jobtext

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/text/lazy"
)

// Place is what the warnings need to know of a job's node or scope.
type Place struct {
	Scope bool
	// Windows says that all its nodes run Windows.
	Windows bool
}

// doubter collects the warnings about a unit.
type doubter struct {
	unit, stored *futago.JobUnit
	place        func(on string) Place
	list         []string
}

// Doubts warns of the texts of a unit that will not do what they seem to. stored is the unit before
// the change, and empty for a new one.
func Doubts(u, stored *futago.JobUnit, place func(on string) Place) []string {
	d := doubter{unit: u, stored: stored, place: place}
	for _, v := range u.Variables {
		if v.Value == nil || v.Type == futago.JobTypeSecret {
			continue
		}
		if name := d.firstVariable(*v.Value); name != "" {
			d.add("variable "+v.Name, "{{%s}} stays literal in a default value; write both variables where they are used", name)
		}
	}
	d.job(&u.Job)
	d.unconditional(&u.Job)
	return d.list
}

func (d *doubter) add(about, format string, args ...any) {
	d.list = append(d.list, about+": "+fmt.Sprintf(format, args...))
}

func (d *doubter) job(j *futago.Job) {
	for i := range j.Jobs {
		d.job(&j.Jobs[i])
	}
	d.sharedValues(j)
	if j.Run == nil {
		return
	}
	if name := d.firstVariable(j.Run.Script); name != "" {
		own := strings.ToUpper(strings.NewReplacer(".", "_", "-", "_", "@", "_").Replace(name))
		d.add(string(j.ID), `{{%s}} stays literal in a script; pass it with env: {%s: "{{%[1]s}}"}`, name, own)
	}
	if !d.place(j.On).Windows {
		d.shell(j)
		d.paths(j)
	}
}

// firstVariable returns the first variable in a text that the unit declares or Futago provides, or "".
func (d *doubter) firstVariable(text string) string {
	var names []string
	for _, p := range futago.ParseJobText(text) {
		names = append(names, p.Variable)
	}
	for _, m := range filtered().FindAllStringSubmatch(text, -1) {
		if dateFilter.MatchString(m[2]) {
			names = append(names, m[1])
		}
	}
	for _, name := range names {
		if name != "" && (variable(d.unit, name).Name != "" || builtIn.MatchString(name)) {
			return name
		}
	}
	return ""
}

// unconditional warns of the jobs without any condition that use a found value. They wait for its job, but not for its success.
func (d *doubter) unconditional(j *futago.Job) {
	if j.When != nil {
		return
	}
	for i := range j.Jobs {
		d.unconditional(&j.Jobs[i])
	}
	used := usedVariables(j)
	i := slices.IndexFunc(d.unit.Variables, func(v futago.JobVariable) bool { return used[v.Name] && v.Job != "" })
	if i >= 0 {
		v := d.unit.Variables[i]
		d.add(string(j.ID), "it uses the %s of job %s even if that job has failed; add when: {job: %[2]s}, or say so with ended: any", v.Name, v.Job)
	}
}

// usedVariables returns the names of the variables in a job's own texts.
func usedVariables(j *futago.Job) map[string]bool {
	used := map[string]bool{}
	j.MapTexts(func(text string, _ bool) string {
		for _, p := range futago.ParseJobText(text) {
			used[p.Variable] = true
		}
		return text
	})
	return used
}

// sharedValues warns if all nodes of a job get the value that one node of another job has found.
func (d *doubter) sharedValues(j *futago.Job) {
	if !d.onEachNodeOfScope(j) {
		return
	}
	used := usedVariables(j)
	for _, v := range d.unit.Variables {
		if used[v.Name] && v.Job != "" && !v.PerNode && d.onEachNodeOfScope(batch.Find(&d.unit.Job, v.Job)) {
			d.add(string(j.ID), "every node gets the %s of the first node of job %s; to give each its own, set per_node: true on the variable", v.Name, v.Job)
		}
	}
}

func (d *doubter) onEachNodeOfScope(j *futago.Job) bool {
	return j != nil && j.On != "" && (j.Nodes == "" || j.Nodes == futago.JobOnAll) && d.place(j.On).Scope
}

// shell warns of what the default shell does otherwise than a crontab's author expects.
func (d *doubter) shell(j *futago.Job) {
	run := j.Run
	script := strings.ReplaceAll(strings.TrimPrefix(run.Script, "\ufeff"), "\r\n", "\n")
	choosesShell := run.Shell != "" || strings.HasPrefix(script, "#!") || (run.Script != "" && run.Command != "")
	if choosesShell {
		return
	}
	if shell := run.Env["SHELL"]; shell != "" && shell != "/bin/sh" && !run.Login {
		d.add(string(j.ID), "SHELL in env does not choose the interpreter, so /bin/sh runs this job; set run.shell: %s", shell)
	}
	before := batch.Find(&d.stored.Job, j.ID)
	unchanged := before != nil && before.Run != nil && before.Run.Script == run.Script
	if !unchanged && ignoresFailures(script) {
		d.add(string(j.ID), "only the last command of the script decides its result; begin it with set -e")
	}
}

// ignoresFailures reports whether a script has several commands, and does not say whether it ends at a failure.
func ignoresFailures(script string) bool {
	if strings.Count(script, "(")+strings.Count(script, "{") > maxBrackets {
		return false
	}
	file := parse(script)
	if file == nil || len(file.Stmts) < 2 {
		return false
	}
	return !slices.ContainsFunc(file.Stmts, func(s *syntax.Stmt) bool {
		call, ok := s.Cmd.(*syntax.CallExpr)
		if !ok || len(call.Args) < 2 || call.Args[0].Lit() != "set" {
			return false
		}
		return slices.ContainsFunc(call.Args[1:], func(w *syntax.Word) bool { return errexit.MatchString(w.Lit()) })
	})
}

var (
	errexit    = lazy.MustCompile(`^([-+][a-zA-Z]*e[a-zA-Z]*|errexit)$`)
	unexpanded = lazy.MustCompile(`\$[{A-Za-z_]|(^|:)~`)
)

// paths warns of paths that only a shell would complete.
func (d *doubter) paths(j *futago.Job) {
	dir := j.Run.Directory
	isWindowsPath := strings.Contains(dir, `:\`) || strings.HasPrefix(dir, `\\`)
	if dir != "" && !strings.HasPrefix(dir, "/") && !strings.HasPrefix(dir, "{{") && !isWindowsPath {
		d.add(string(j.ID), "directory %s is not expanded, and is not relative to the user's home; give an absolute path", dir)
	}
	for _, name := range slices.Sorted(maps.Keys(j.Run.Env)) {
		if strings.HasSuffix(name, "PATH") && unexpanded.MatchString(j.Run.Env[name]) {
			d.add(string(j.ID), "$ and ~ are not expanded in env, so %s is used as it is written; list all its directories", name)
		}
	}
}

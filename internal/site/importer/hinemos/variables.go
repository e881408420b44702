package hinemos

import (
	"cmp"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/credential"
)

// usage is where a job's text is used.
type usage int

const (
	beforeNode usage = iota
	onNode
	inShell
)

var (
	validVariable  = lazily(`^[A-Za-z]\w{0,63}$`)
	secretVariable = lazily(`(?i)(passw(or)?d|secret|token|api_?key|(^|[_.-]|db)(pass|pwd?))\d*$`)
)

// isSecret reports whether a variable has the name of a credential, or one within its value.
func isSecret(name, value string) bool {
	return secretVariable().MatchString(name) || len(credential.In("env", name, value)) > 0
}

func variableName(id string) string {
	if validVariable().MatchString(id) {
		return id
	}
	return derive(id)
}

func (u *unit) variable(id string) *futago.JobVariable {
	name := variableName(id)
	if i := slices.IndexFunc(u.out.Variables, func(v futago.JobVariable) bool { return v.Name == name }); i >= 0 {
		return &u.out.Variables[i]
	}
	return nil
}

// declare returns a variable, which is valid until the next call.
func (u *unit) declare(id string) *futago.JobVariable {
	if u.variable(id) == nil {
		v := futago.JobVariable{Name: u.named(id, variableName(id))}
		if secretVariable().MatchString(id) {
			v.Type = futago.JobTypeSecret
		}
		u.out.Variables = append(u.out.Variables, v)
	}
	return u.variable(id)
}

func (u *unit) declareVariables(root *element) {
	const user, runtime = 2, 3
	for _, p := range root.all("param") {
		switch id, value, kind := p.word("paramId"), p.raw("value"), p.number("paramType", user); kind {
		case user:
			u.declare(id).Value = &value
			if variableSyntax().MatchString(value) {
				u.broken[id] = "contains other variables"
			}
		case runtime:
			u.declare(id).Ask = cmp.Or(p.word("description"), id)
			if value != "" {
				u.declare(id).Value = &value
			}
		}
	}
	u.askedVariables()
	for _, j := range u.jobs {
		for _, p := range j.definition.all("commandParam") {
			u.jobVariable(j, p)
		}
	}
	for i := range u.out.Variables {
		v := &u.out.Variables[i]
		if v.Value != nil && isSecret(v.Name, *v.Value) || slices.ContainsFunc(v.Choices, func(c string) bool { return isSecret(v.Name, c) }) {
			v.Type, v.Choices = futago.JobTypeSecret, nil
		}
	}
}

// askedVariables declares what kicks supply. The first manual kick gives the defaults.
func (u *unit) askedVariables() {
	free := map[string]bool{}
	for _, kick := range u.kicks {
		for _, p := range kick.all("jobRuntimeInfos") {
			v, value, choices := u.declare(p.word("paramId")), p.raw("defaultValue"), p.ordered("JobRuntimeDetailInfos", "orderNo")
			if isSecret(v.Name, value) {
				v.Type = futago.JobTypeSecret
			}
			v.Ask, free[v.Name] = cmp.Or(p.word("description"), v.Ask, v.Name), free[v.Name] || choices == nil || value == "" && !p.flag("requiredFlg")
			if required := p.flag("requiredFlg"); kick.name == "ManualInfo" && v.Value == nil && (value != "" || !required) {
				v.Value = &value
			}
			for _, choice := range choices {
				v.Choices = append(v.Choices, choice.raw("paramValue"))
			}
			v.Choices = distinct(append(v.Choices, value, *cmp.Or(v.Value, &value)))
			if free[v.Name] || v.Type != "" || v.Value != nil && *v.Value == "" {
				v.Choices = nil
			}
			p.ignore("paramType")
		}
	}
}

// jobVariable declares a variable that a job sets when it ends.
func (u *unit) jobVariable(j *job, p *element) {
	id := p.word("paramId")
	if failure := u.attempt(p, func() {
		value, captured := p.raw("value"), p.flag("jobStandardOutputFlg")
		switch old := u.variable(id); {
		case old != nil:
			u.fail("it is set in several places")
		case captured:
			pattern := u.regex(value)
			if rest, found := strings.CutSuffix(pattern, "$"); found && !strings.HasSuffix(rest, `\`) {
				pattern = rest + `\r?\n?$` // Java's $ matches before the last line end
			}
			if _, single := u.index.Node(placeID(j.definition.word("facilityId"))); !single {
				u.approximate("%s has the first node's value on all nodes", id)
			}
			if u.ok(nil) {
				v := u.declare(id)
				v.Job, v.Pattern, v.Type = j.out.ID, pattern, ""
			}
		default:
			u.declare(id).Value = new(u.constant(value))
			u.approximate("%s has its value from the session's start, not from the end of %s", id, j.out.ID)
		}
	}); failure != "" {
		u.broken[id] = "cannot be converted: " + failure
		u.leaveOut("the variable %s of job %s: %s", id, j.out.ID, failure)
	}
}

// releaseVariables has the operator supply what a job would have printed, had it been imported.
func (u *unit) releaseVariables() {
	for i := range u.out.Variables {
		if v := &u.out.Variables[i]; v.Job != "" && slices.ContainsFunc(u.jobs, func(j *job) bool { return j.out.ID == v.Job && j.out.Run == nil }) {
			u.approximate("%s must be given at the start, because job %s is not imported", v.Name, v.Job)
			v.Ask, v.Job, v.Pattern = "The output of "+string(v.Job), "", ""
		}
	}
}

// constant fills in the variables that never change.
func (u *unit) constant(text string) string {
	return substitute(text, func(id string) string {
		if v := u.variable(id); v != nil && v.Value != nil && v.Ask == "" && v.Type == "" && u.broken[id] == "" {
			return *v.Value
		}
		u.fail("a constant is needed in place of #[%s]", id)
		return ""
	})
}

// text translates the variables in a job's text. Hinemos inserts them unquoted, which is kept for the site's own values.
func (u *unit) text(j *job, text string, use usage) string {
	for _, p := range futago.ParseJobText(text) {
		if p.Variable != "" {
			u.fail("Futago would take {{%s}} for a variable; put the command in a script", p.Variable)
		}
	}
	return substitute(text, func(ref string) string {
		id, quoted := strings.CutSuffix(strings.TrimSuffix(ref, ":original"), ":quoteSh")
		id, escaped := strings.CutSuffix(id, ":escapeCmd")
		if id == "START_DATE" {
			return "{{session.start|date:%Y/%m/%d}} {{session.start|date:%H:%M:%S}}"
		}
		name, trusted := u.resolve(j, id, use)
		if use == inShell && trusted && !quoted && !escaped {
			name += "|raw"
		} else if use == inShell && !quoted && !escaped {
			u.approximate("#[%s] is inserted as one word that the shell does not interpret", id)
		}
		return "{{" + name + "}}"
	})
}

var (
	fileVariables  = map[string]bool{"FILENAME": true, "DIRECTORY": true}
	alertVariables = map[string]string{
		"MONITOR_ID": "base_name", "MONITOR_DETAIL_ID": "key", "MESSAGE": "message", "ORG_MESSAGE": "detail",
		"PLUGIN_ID": "plugin_id", "APPLICATION": "application",
	}
)

func (u *unit) resolve(j *job, id string, use usage) (name string, trusted bool) {
	base, argument, _ := strings.Cut(id, ":")
	switch v := u.variable(base); {
	case u.broken[base] != "":
		u.fail("the variable %s %s", base, u.broken[base])
	case v != nil:
		if argument != "" && !slices.ContainsFunc(u.jobs, func(from *job) bool { return from.out.ID == v.Job && from.definition.word("facilityId") == argument }) {
			u.fail("#[%s] asks for the value of one of several nodes", id)
		}
		return v.Name, v.Type == "" && (!fileVariables[id] || v.Ask == "")
	case fileVariables[id]: // without a file, Hinemos leaves the reference as it is
		v = u.declare(id)
		v.Ask, v.Value = "Set by a file trigger", new("#["+id+"]")
		return id, false
	case base == "RETURN":
		from, node, _ := strings.Cut(argument, ":")
		if target := cmp.Or(u.byName[j.prefix+from], u.byName[from]); target != nil && target.kind == typeCommand && target.definition.word("facilityId") == node {
			return "end." + string(target.out.ID), true
		}
		u.fail("#[%s] does not name a command that runs on only that node", id)
	default:
		return u.systemVariable(id, use)
	}
	return id, false
}

func (u *unit) systemVariable(id string, use usage) (name string, trusted bool) {
	switch {
	case id == "SESSION_ID":
		u.approximate("a session's ID has another format, without the date")
		return "session.id", true
	case alertVariables[id] != "" && (u.alerted || id != "PLUGIN_ID" && id != "APPLICATION"): // only an imported channel sets these two
		u.alertFields = append(u.alertFields, id)
		return "trigger." + alertVariables[id], false
	case id == "PRIORITY" && use != beforeNode:
		u.approximate("#[PRIORITY] is a word such as critical, not a number")
		return "trigger.priority", true
	case id == "FACILITY_ID" && (use == beforeNode || u.alerted && u.kicks == nil):
		u.alertFields = append(u.alertFields, id)
		return "trigger.node", false
	case id == "FACILITY_ID" && u.alerted:
		u.approximate("#[FACILITY_ID] is the job's node, also if an alert starts it")
	case use == beforeNode:
		u.fail("the variable #[%s] is not defined in the export, or has no counterpart", id)
	}
	return u.nodeVariable(id), true
}

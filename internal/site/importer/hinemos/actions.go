package hinemos

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/unixscript"
)

// action converts what a job does. If it cannot, the job becomes an approval, so that its successors wait for a person.
func (u *unit) action(j *job) {
	e, plain := j.definition, j.out
	if j.kind == typeUnit || j.kind == typeNet {
		u.guard(j, e, func() {
			j.ends = readEnds(e)
			j.fixed = map[int]int{0: normal, 1: warning}
			if j.children == nil {
				j.out.Jobs = []futago.Job{marker(j.out.ID+".empty", "The net is empty", -1)}
				u.approximate("the net is empty, so it gets a job that runs nothing and ends it as abnormal, as in Hinemos")
			}
		})
		return
	}
	failure := u.attempt(e, func() {
		j.ends = readEnds(e)
		u.perform(j, e)
		alone := j.out.MapTexts(func(text string, _ bool) string { return strings.ReplaceAll(text, "{", "") })
		u.ok((&futago.JobUnit{ID: jobID("_" + string(alone.ID)), Jobs: []futago.Job{alone}}).Validate())
	})
	if failure != "" {
		j.out, j.fixed, j.blocked, e.consumed = plain, map[int]int{0: normal}, true, true
		j.standIn = true
		j.out.Approval = &futago.JobApproval{Question: "Not imported from Hinemos: " + strings.ReplaceAll(failure, "{{", "{ {") + ". Has its work been done by hand? A denial asks again."}
		u.attempt(e, func() { u.leaveOut("not imported: %s; an approval takes its place, so its successors wait", failure) })
	}
}

func (u *unit) perform(j *job, e *element) {
	switch j.kind {
	case typeCommand:
		u.target(j, e, "facilityId", "processMode")
		u.command(j, e)
	case typeTransfer:
		u.target(j, e, "destFacilityId", "processMode")
		u.transfer(j, e)
	case typeApproval:
		u.approval(j, e)
	case typeMonitor:
		u.target(j, e, "facilityId", "processMode")
		u.monitorJob(j, e)
	case typeFile:
		u.target(j, e, "fileCheckFacilityId", "fileCheckProcessMode")
		u.file(j, e)
	case typeReference, typeNetReference:
		u.fail("it refers to %q, which is not a job of this unit", e.word("referJobId"))
	default:
		u.fail("Futago has no %s", cmp.Or(map[int]string{10: "cloud resource jobs", 11: "job links", 12: "job links", 14: "RPA jobs"}[j.kind], fmt.Sprint("jobs of type ", j.kind)))
	}
}

// node returns a job's node or scope, which may register later.
func (u *unit) node(j *job, id string) string {
	if id == "" || variableSyntax().MatchString(id) {
		return u.text(j, id, beforeNode)
	}
	if id == "INTERNAL" {
		u.fail("it runs on Hinemos's scope INTERNAL")
	} else if !u.exists(placeID(id)) {
		u.approximate("it fails until the node or scope %s exists", placeID(id))
	}
	return string(placeID(id))
}

func (u *unit) target(j *job, e *element, place, mode string) {
	j.out.On, j.out.Nodes = u.node(j, e.word(place)), [...]futago.JobNodes{"", futago.JobOnFailover, futago.JobOnAny}[e.within(mode, 0, 0, 2)]
	if _, single := u.index.Node(futago.FacilityID(j.out.On)); single {
		j.out.Nodes = ""
	}
	if wait := minute * futago.Duration(e.within("messageRetry", 10, 0, 40_000)); j.kind == typeMonitor {
		e.ignore("messageRetry*")
	} else if !e.enabled("messageRetryEndFlg") {
		j.out.StartWithin = futago.MaxJobWait
		e.ignore("messageRetryEndValue")
		u.approximate("it waits for its agent for 31 days, not without end")
	} else if wait != futago.DefaultJobStart {
		j.out.StartWithin = max(wait, minute)
		u.approximate("it waits for its agent for a minute for each of its messageRetry attempts")
	}
}

func (u *unit) command(j *job, e *element) {
	r := &futago.JobCommand{User: u.text(j, effectiveUser(e), onNode), Env: map[string]string{}}
	j.out.Run = r
	for _, v := range e.all("envVariableInfo") {
		r.Env[v.word("envVariableId")] = u.text(j, v.raw("value"), onNode)
	}
	if stop := e.raw("stopCommand"); e.within("stopType", 1, 0, 1) == 0 {
		r.StopCommand = u.text(j, stop, inShell)
	}
	if e.flag("managerDistribution", "script*") {
		u.script(j, e)
	} else {
		r.Command = u.text(j, e.raw("startCommand"), inShell)
	}
	outputs := 0
	for _, o := range slices.Concat(e.all("normalJobOutput"), e.all("errorJobOutput")) {
		if !o.flag("validFlg", "*") {
			continue
		}
		outputs++
		if outputs == 1 {
			r.OutputFile, r.AppendFile = u.text(j, joinPath(o.word("directory"), o.word("fileName")), onNode), o.flag("appendFlg")
			u.approximate("both its streams go to %s, and it ends as abnormal if that fails", r.OutputFile)
		}
		o.ignore("outputType", "sameNormalFlg", "directory", "fileName", "appendFlg", "failure*")
	}
}

// script converts a command around #[SCRIPT]. Futago appends the script's path to its command, and
// replaces no variables there, so a command with arguments runs in a shell that has the path as $0.
func (u *unit) script(j *job, e *element) {
	r, command := j.out.Run, strings.ReplaceAll(e.word("startCommand"), `"#[SCRIPT]"`, "#[SCRIPT]")
	r.Script = e.raw("scriptContent")
	windows := slices.Contains([]string{".bat", ".cmd", ".ps1", ".vbs"}, strings.ToLower(path.Ext(e.word("scriptName"))))
	if name := e.word("scriptEncoding"); name != "" && encoding(name) != "utf-8" {
		u.approximate("on Linux, its script is written in UTF-8, not %s", name)
	}
	if variableSyntax().MatchString(r.Script) {
		u.approximate("variables in its script are not replaced")
	}
	switch before, after, found := strings.Cut(command, "#[SCRIPT]"); {
	case !found || r.Script == "":
		u.fail("its script is empty, or its command does not contain #[SCRIPT]")
	case after == "" && !strings.ContainsAny(before, "#;&|="):
		r.Command = strings.TrimSpace(before)
	case windows:
		u.fail("a script for Windows cannot have arguments; pass them with env")
	default:
		before = strings.TrimSpace(before)
		if before == "" || strings.ContainsAny(before[len(before)-1:], ";&|") {
			_, interpreter := unixscript.Native(r.Script)
			command = before + " " + cmp.Or(interpreter, "/bin/sh") + " #[SCRIPT]" + after
		}
		r.Command = "/bin/sh -c " + unixscript.Quote(shellText(strings.TrimSpace(command), func(name string) string {
			if name == "SCRIPT" {
				return "0"
			}
			u.approximate("each variable among its script's arguments is one word")
			r.Env["HINEMOS_"+variableName(name)] = u.text(j, "#["+name+"]", onNode)
			return "HINEMOS_" + variableName(name)
		}))
	}
}

func (u *unit) transfer(j *job, e *element) {
	j.out.Transfer = &futago.JobTransfer{
		From: futago.FacilityID(u.node(j, e.word("srcFacilityId"))), Path: u.text(j, e.word("srcFile"), onNode),
		Directory: u.text(j, e.word("destDirectory"), onNode), User: effectiveUser(e),
	}
	j.fixed = map[int]int{0: j.sort(0), -1: j.sort(-1)}
	e.ignore("checkFlg") // Futago always verifies
}

func (u *unit) approval(j *job, e *element) {
	const denied = 9
	a := &futago.JobApproval{Question: u.text(j, cmp.Or(e.word("approvalReqSentence"), j.out.Name, string(j.out.ID)), beforeNode)}
	if role, user := e.word("approvalReqRoleId"), e.word("approvalReqUserId"); user != "" && user != "*" {
		a.Users = []string{user}
	} else {
		a.Users = u.usersOf(role)
		if a.Users == nil && role != "ALL_USERS" {
			u.approximate("any operator can answer it, because the export has no users of role %s", role)
		}
	}
	if a.Users != nil {
		u.approximate("only %s can answer it, so create those users first", strings.Join(a.Users, ", "))
	}
	j.out.Approval, j.fixed = a, map[int]int{0: j.sort(0), 1: j.sort(denied)}
	e.ignore("approvalReqMail*", "useApprovalReqSentence")
	u.leaveOut("the mail to its approvers; route the alert job-waiting to them")
}

func (u *unit) monitorJob(j *job, e *element) {
	j.out.Monitor = (&futago.JobMonitor{Name: u.checks[e.word("monitorId")]})
	if j.out.Monitor.Name == "" {
		u.fail("its monitor %s is not imported, or waits for events", e.word("monitorId"))
	}
	j.fixed = map[int]int{}
	for value, name := range []string{"Info", "Warn", "Critical", "Unknown"} {
		j.fixed[value] = j.sort(e.number("monitor"+name+"EndValue", value))
	}
	e.ignore("monitorWait*") // only for monitors that wait for events
}

func (u *unit) file(j *job, e *element) {
	text := func(s string) string { return u.text(j, s, onNode) }
	f := &futago.JobFile{Path: joinPath(text(e.word("directory")), u.globWith(e.raw("fileName"), text))}
	created, existing, deleted, changed := e.flag("createValidFlg"), e.flag("createBeforeJobStartFlg"), e.flag("deleteValidFlg"), e.flag("modifyValidFlg")
	e.ignore("modifyType")
	switch {
	case j.out.Nodes != "":
		u.fail("a file job cannot end when any one of several nodes has the file")
	case deleted == (created || changed):
		u.fail("a file job waits either for a deletion, or for a new or changed file")
	case deleted:
		f.Event = "deleted"
	case created && existing:
	case changed:
		f.Event = "changed"
		u.approximate("a new file, and any change of time or size, end its wait")
	default:
		f.Event = "created"
	}
	j.out.File, j.fixed = f, map[int]int{0: j.sort(e.number("fileCheckSuccessEndValue", 0))}
	if e.flag("fileCheckFailureEndFlg", "fileCheckFailure*") {
		f.Timeout, j.fixed[1] = u.wait(e, "fileCheckFailureWaitTime"), j.sort(e.number("fileCheckFailureEndValue", -1))
	}
}

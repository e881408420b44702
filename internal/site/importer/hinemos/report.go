package hinemos

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/futago/futago/internal/site/importer"
)

// report collects notes. They never contain the value of a setting that may be a secret.
type report struct {
	notes    []importer.Note
	noted    map[importer.Note]bool
	labels   map[*element]string
	conflict error

	// current is being converted, and failure is the first reason why it cannot be.
	current *element
	failure string
}

func (r *report) add(effect, where, text string) {
	if n := (importer.Note{Effect: effect, Where: where, Text: text}); !r.noted[n] {
		r.noted[n], r.notes = true, append(r.notes, n)
	}
}

func (r *report) approximate(format string, args ...any) {
	r.add(importer.Approximated, r.labels[r.current], fmt.Sprintf(format, args...))
}

func (r *report) leaveOut(format string, args ...any) {
	r.add(importer.LeftOut, r.labels[r.current], fmt.Sprintf(format, args...))
}

func (r *report) fail(format string, args ...any) {
	if r.ok(nil) {
		r.failure = fmt.Sprintf(format, args...)
	}
}

// ok reports whether the current item has converted so far. An error is a further reason why not.
func (r *report) ok(err error) bool {
	if name := r.current.takeMalformed(); name != "" {
		r.failure = cmp.Or(r.failure, "the value of "+name+" is not valid")
	}
	if err != nil {
		r.failure = cmp.Or(r.failure, err.Error())
	}
	return r.failure == ""
}

// attempt converts an item or a part of it, and returns why that failed. It then drops the attempt's notes.
func (r *report) attempt(e *element, convert func()) (failure string) {
	outer, outerFailure, count := r.current, r.failure, len(r.notes)
	if r.labels[e] == "" {
		r.labels[e] = r.labels[outer]
	}
	r.current, r.failure = e, ""
	convert()
	if !r.ok(nil) {
		for _, n := range r.notes[count:] {
			delete(r.noted, n)
		}
		failure, r.notes = r.failure, r.notes[:count]
	}
	r.current, r.failure = outer, outerFailure
	return failure
}

// try converts an item, or reports that all of it is left out.
func (r *report) try(e *element, convert func()) bool {
	failure := r.attempt(e, convert)
	if failure != "" {
		e.consumed = true
		r.add(importer.LeftOut, r.labels[e], "not imported: "+failure)
	}
	return failure == ""
}

// inert lists what the report does not name: NAME for bookkeeping and display, and NAME=VALUE
// for what Hinemos writes when a feature is not used.
const inert = `common schemaInfo createTime updateTime createUser updateUser regDate regUser updateDate description iconId iconImage
	registeredModule scope srcScope destScope jobExecScope escalateScope notifyGroupId monitorTypeId valueType collectorId
	ownerRoleId=ALL_USERS ownerRoleId=ADMINISTRATORS autoDeviceSearch cloudLogPriority=16
	wbemUser=root wbemPort=5988 wbemProtocol=http wbemTimeout=5000 wbemRetryCount=3 sshUser=root sshPort=22 sshTimeout=50000
	ipmiPort=0 ipmiUser=root ipmiTimeout=5000 ipmiRetryCount=3 ipmiProtocol=RMCP+ winrmVersion=2.0 winrmTimeout=5000 winrmRetryCount=3
	priorityChangeJudgmentType=0 priorityChangeFailureType=0 breakdownFlg=false urlReplace=false proxySet=false proxyPort=0
	monitoringPerPageFlg=false fileReturnCode=LF fileReturnCode=CRLF notFirstNotify=false carryOverJudgmentFlg=false
	compressionFlg=false expNodeRuntimeFlg=false notJudgeFileInUseFlg=false messageRetryEndValue=-1 useApprovalReqSentence=false`

// reportUnread names every setting that nothing has consumed.
func (r *report) reportUnread(export *Export) {
	ignored := map[string]bool{}
	for entry := range strings.FieldsSeq(inert) {
		ignored[entry] = true
	}
	for _, u := range export.unread {
		r.add(importer.LeftOut, u[0], u[1])
	}
	for _, d := range export.documents {
		for i, e := range d.root.children {
			if r.labels[e] == "" {
				r.labels[e] = fmt.Sprintf("%s %s in %s", e.name, cmp.Or(e.identity(), fmt.Sprint(i+1)), d.source)
			}
			if r.labels[d.root] == "" && !ignored[e.name] {
				r.add(importer.LeftOut, r.labels[e], "not imported: Futago has no counterpart of "+d.root.name)
			} else {
				r.unread(e, ignored)
			}
		}
	}
}

// unread reports the unread settings of a labelled element, and returns those of another.
func (r *report) unread(e *element, ignored map[string]bool) (names []string) {
	if e.consumed && !e.malformed || ignored[e.name] {
		return nil
	}
	if text := strings.TrimSpace(e.text); text != "" && !ignored[e.name+"="+text] {
		names = append(names, e.name)
	}
	for _, child := range e.children {
		names = append(names, r.unread(child, ignored)...)
	}
	if names == nil || r.labels[e] == "" {
		return names
	}
	slices.Sort(names)
	r.add(importer.LeftOut, r.labels[e], "no counterpart in Futago: "+strings.Join(slices.Compact(names), ", "))
	return nil
}

// identity guesses the ID of an item of an unknown kind.
func (e *element) identity() string {
	for _, child := range cmp.Or(e.child("monitor"), e).children {
		if child.name == "id" || strings.HasSuffix(child.name, "Id") && child.name != "ownerRoleId" {
			return child.text
		}
	}
	return ""
}

package hinemos

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/futago"
)

func TestCommandVariablesAndRecovery(t *testing.T) {
	log := filepath.Join(t.TempDir(), "log")
	command := ` #[PRIORITY] #[PRIORITY_NUM] #[PRIORITY_JP] #[GENERATION_DATE] #[NOTIFY_ID] #[FACILITY_NAME] '#[APPLICATION]' #[PLUGIN_ID] #[NODE_NAME] >>` + log
	r := fromXML(`<RepositoryNode><NodeInfo facilityId="w" nodeName="www" platformFamily="LINUX"/></RepositoryNode>`,
		`<agentMonitors><agentMonitor><monitor monitorId="M" facilityId="w" runInterval="60" monitorTypeId="MON_AGT_B" application='"{{$HOME'>
		<notifyId notifyId="C"/><notifyId notifyId="HOOK"/></monitor></agentMonitor></agentMonitors>`,
		`<jobMasters><JobInfo jobunitId="U" id="U" parentJobId="TOP" type="0" warnPriority="0"><notifyRelationInfos notifyId="C"/></JobInfo>
		<JobInfo jobunitId="U" id="J" parentJobId="U" type="2" facilityId="w" startCommand="true"/></jobMasters>`,
		fmt.Sprintf(`<notify><notifyInfo notifyId="C" notifyType="5">
		<notifyCommandInfo criticalValidFlg="true" criticalCommand="echo on%s" infoValidFlg="true" infoCommand="echo off%[1]s"/></notifyInfo>
		<notifyInfo notifyId="HOOK" notifyType="7"><notifyRestInfo warnValidFlg="true" warnRestAccessId="R"/></notifyInfo></notify>`, command),
		`<restAccess><restAccessInfo restAccessId="R" sendUrlString="https://example.com/"><sendHttpBody>{"a":"#[APPLICATION] #[PRIORITY_JP] #[MONITOR_DETAIL_ID]"}</sendHttpBody></restAccessInfo></restAccess>`)
	expect(t, r, "name:HOOK\n#[PRIORITY] is in English\nis the alert's key")
	send := func(name, unit string, routed, p alert.Priority) {
		n := alert.Notice{Priority: p, Unit: unit, Since: time.Date(2027, 1, 5, 20, 0, 0, 0, time.UTC)}
		n.Name, n.Key, n.Node, n.NodeName = name, unit, "w", "a\nb"
		for _, route := range r.Routes {
			for _, c := range r.Channels {
				if c.Command != nil && slices.Contains(route.Channels, c.Name) && slices.Contains(route.Alerts, name) && slices.Contains(route.Priorities, routed) {
					must(0, new(notify.Sender).Send(t.Context(), &c, alert.Message{Alerts: []alert.Notice{n}}))
				}
			}
		}
	}
	for _, p := range []alert.Priority{alert.Critical, alert.Removed, alert.OK} {
		send("M", "", alert.Critical, p)
	}
	send("job-result", "U", alert.Warning, alert.Warning)
	const want = `on Critical 0 危険 2027/01/06 05:00:00 C a b "{{$HOME MON_AGT_B www
off Info 3 情報 2027/01/06 05:00:00 C a b "{{$HOME MON_AGT_B www
on Critical 0 危険 2027/01/06 05:00:00 C a b Job Management JOB www
`
	if got, _ := os.ReadFile(log); string(got) != want {
		t.Errorf("got %s; notes: %v", got, r.Notes)
	}
}

func TestJobAndPatternVariables(t *testing.T) {
	for locale, priority := range map[string]string{"": "危険", "ja": "危険", "en": "Critical"} {
		log := filepath.Join(t.TempDir(), "log")
		const job = `<JobInfo jobunitId="U" id="%s" parentJobId="U" type="2" facilityId="w" startCommand="true" abnormalPriority="0" warnPriority="%d"><notifyRelationInfos notifyId="C"/></JobInfo>`
		r := fromXML(`<RepositoryNode><NodeInfo facilityId="w" facilityName="本番" platformFamily="LINUX"/></RepositoryNode>`,
			`<NodeVariableList><NodeVariableInfo facilityId="w" nodeVariableName="MY-SITE" nodeVariableValue="tokyo"/></NodeVariableList>`,
			`<HinemosProperty><HinemosPropertyInfo key="notify.locale" value="`+locale+`"/></HinemosProperty>`,
			`<syslogMonitors><syslogMonitor><monitor monitorId="S" facilityId="w"><notifyId notifyId="C"/></monitor><stringValue orderNo="1" pattern=".*x" priority="0"/></syslogMonitor></syslogMonitors>`,
			fmt.Sprintf(`<jobMasters><JobInfo jobunitId="U" id="U" parentJobId="TOP" type="0"/>`+job+job+job+`</jobMasters>`, "J", 0, "K", 4, "L", 4),
			`<notify><notifyInfo notifyId="C" notifyType="5"><notifyCommandInfo criticalValidFlg="true"
			criticalCommand="echo #[PRIORITY],#[MONITOR_ID],#[MONITOR_DETAIL_ID],#[FACILITY_ID],#[MY-SITE] >>`+log+`"/></notifyInfo></notify>`)
		expect(t, r, "alerts:[job-result],priorities:[warning],keys:[U/J]\nalerts:[job-result],priorities:[critical],keys:[U/*]\nnotify:[failure]")
		for _, n := range []alert.Notice{
			{Name: jobResult, Key: "U/J", Unit: "U", Priority: alert.Warning, Message: "x", Session: "k3f9"},
			{Source: alert.FromRule, Name: "S@1", Node: "w", Priority: alert.Critical},
		} {
			must(0, new(notify.Sender).Send(t.Context(), &r.Channels[0], alert.Message{Alerts: []alert.Notice{n}}))
		}
		if got, _ := os.ReadFile(log); string(got) != priority+",k3f9,,w,tokyo\n"+priority+",S,.*x,w,tokyo\n" {
			t.Errorf("locale %q: %s", locale, got)
		}
	}
}

func TestFailedJobPassesItsVariables(t *testing.T) {
	for fixed, node := range []string{"w", "db"} {
		log := filepath.Join(t.TempDir(), "log")
		r := fromXML(`<RepositoryNode><NodeInfo facilityId="w" platformFamily="LINUX"/></RepositoryNode>`,
			`<jobMasters><JobInfo jobunitId="U" id="U" parentJobId="TOP" type="0"/><JobInfo jobunitId="F" id="F" parentJobId="TOP" type="0"/>
			<JobInfo jobunitId="U" id="J" parentJobId="U" type="2" facilityId="w" startCommand="true" abnormalPriority="0">
			<notifyRelationInfos notifyId="C"/><notifyRelationInfos notifyId="N"/></JobInfo>
			<JobInfo jobunitId="F" id="fix" parentJobId="F" type="2" facilityId="#[FACILITY_ID]" startCommand="fix #[MONITOR_ID] #[MONITOR_DETAIL_ID] #[PLUGIN_ID]"/></jobMasters>`,
			fmt.Sprintf(`<notify><notifyInfo notifyId="C" notifyType="5"><notifyCommandInfo criticalValidFlg="true"
			criticalCommand="echo #[JOB_MESSAGE:w],#[JOB_MESSAGE:db],#[PLUGIN_NAME] >%s"/></notifyInfo><notifyInfo notifyId="N" notifyType="3">
			<notifyJobInfo criticalValidFlg="true" criticalJobunitId="F" criticalJobId="F" jobExecFacilityFlg="%d" jobExecFacility="db"/></notifyInfo></notify>`, log, fixed))
		var got []string
		sender := notify.Sender{StartJob: func(_ context.Context, _ string, _ futago.JobStart, by futago.JobTrigger) error {
			got = append(got, by.Values["node"], by.Values["base_name"], by.Values["key"], by.Values["plugin_id"])
			return nil
		}}
		var m alert.Message
		for i, session := range []string{"s1", "s2"} {
			m.Alerts = append(m.Alerts, alert.Notice{
				ID: uint64(i), Name: jobResult, Key: "U/J", Unit: "U", Priority: alert.Critical, Session: session, Detail: "disk\nfull",
			})
		}
		for i := range r.Channels {
			must(0, sender.Send(t.Context(), &r.Channels[i], m))
		}
		if !slices.Equal(got, []string{node, "s1", "", "JOB", node, "s2", "", "JOB"}) {
			t.Errorf("the job got %q; notes: %v", got, r.Notes)
		}
		if got, _ := os.ReadFile(log); string(got) != "disk full,,Job Management\n" {
			t.Errorf("the command got %q", got)
		}
	}
}

func TestNotificationsWithoutASingleNode(t *testing.T) {
	log := filepath.Join(t.TempDir(), "log")
	r := fromXML(`<jobMasters><JobInfo jobunitId="U" id="U" parentJobId="TOP" type="0" abnormalPriority="0"><notifyRelationInfos notifyId="N"/></JobInfo>
		<JobInfo jobunitId="U" id="J" parentJobId="U" type="2" facilityId="LINUX" startCommand="true" abnormalPriority="0"><notifyRelationInfos notifyId="C"/></JobInfo>
		<JobInfo jobunitId="F" id="F" parentJobId="TOP" type="0"/>
		<JobInfo jobunitId="F" id="fix" parentJobId="F" type="2" facilityId="#[FACILITY_ID]" startCommand="fix"/></jobMasters>`,
		`<notify><notifyInfo notifyId="C" notifyType="5"><notifyCommandInfo criticalValidFlg="true"
		criticalCommand="echo #[JOB_MESSAGE:w]/#[JOB_MESSAGE:w2] >`+log+`"/></notifyInfo><notifyInfo notifyId="N" notifyType="3">
		<notifyJobInfo criticalValidFlg="true" criticalJobunitId="F" criticalJobId="F" jobExecFacilityFlg="0"/></notifyInfo></notify>`)
	expect(t, r, "U has no node")
	n := alert.Notice{Name: jobResult, Key: "U/J", Unit: "U", Priority: alert.Critical, Detail: "J on w2, stdout:\nfull"}
	must(0, new(notify.Sender).Send(t.Context(), &r.Channels[0], alert.Message{Alerts: []alert.Notice{n}}))
	if got, _ := os.ReadFile(log); string(got) != "/J on w2, stdout: full\n" {
		t.Errorf("the command got %q", got)
	}
}

func TestEachDelayHasItsOwnPriorityAndNode(t *testing.T) {
	log := filepath.Join(t.TempDir(), "log")
	r := fromXML(`<RepositoryNode><NodeInfo facilityId="w" platformFamily="LINUX"/></RepositoryNode>`,
		`<jobMasters><JobInfo jobunitId="U" id="U" parentJobId="TOP" type="0"/>
		<JobInfo jobunitId="U" id="J" parentJobId="U" type="2" facilityId="w" startCommand="true"
		startDelay="true" startDelaySession="true" startDelaySessionValue="1" startDelayNotify="true" startDelayNotifyPriority="2"
		endDelay="true" endDelayJob="true" endDelayJobValue="1" endDelayNotify="true" endDelayNotifyPriority="0"><notifyRelationInfos notifyId="C"/></JobInfo></jobMasters>`,
		`<notify><notifyInfo notifyId="C" notifyType="5"><notifyCommandInfo criticalValidFlg="true"
		criticalCommand="echo #[PRIORITY],#[MONITOR_ID],#[FACILITY_ID] >`+log+`"/></notifyInfo></notify>`)
	expect(t, r, "alerts:[job-late],priorities:[warning],keys:[U/J:end]\nends:none\nnotify:[late]")
	n := alert.Notice{Name: jobLate, Key: "U/J:end", Unit: "U", Priority: alert.Warning, Session: "s1"}
	must(0, new(notify.Sender).Send(t.Context(), &r.Channels[0], alert.Message{Alerts: []alert.Notice{n}}))
	if got, _ := os.ReadFile(log); string(got) != "Critical,s1,w\n" || len(r.Routes) != 1 {
		t.Errorf("the command got %q by %+v", got, r.Routes)
	}
}

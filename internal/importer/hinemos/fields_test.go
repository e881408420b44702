package hinemos

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/notify"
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
	expect(t, r, "name:HOOK\nfor a job, #[APPLICATION]\nvariables of a node are empty\n#[PRIORITY] is in English\nis the alert's key")
	for _, c := range r.Channels {
		if c.Language != "ja" {
			t.Errorf("channel %s has #[PRIORITY_JP] and the language %q", c.Name, c.Language)
		}
	}
	send := func(name, unit string, routed, p alert.Priority) {
		n := alert.Notice{Priority: p, Unit: unit, Since: time.Date(2027, 1, 5, 20, 0, 0, 0, time.UTC)}
		n.Name, n.Node, n.NodeName = name, "w", "a\nb"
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
	send("job-failed", "U", alert.Warning, alert.Warning)
	const want = `on critical 0 危険 2027/01/06 05:00:00 C a b "{{$HOME MON_AGT_B www
off info 3 情報 2027/01/06 05:00:00 C a b "{{$HOME MON_AGT_B www
on critical 0 危険 2027/01/06 05:00:00 C a b job-failed JOB www
`
	if got, _ := os.ReadFile(log); string(got) != want {
		t.Errorf("got %s; notes: %v", got, r.Notes)
	}
}

package hinemos

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/node"
)

const sampleDir = "testdata/export-7.1"

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func convert(e *Export) Result {
	return must(Convert(e, Options{Nodes: node.New([]futago.Node{{ID: "n", Platform: futago.PlatformLinux}}, nil), HostZone: "Asia/Tokyo"}))
}

func sample() Result { return convert(must(ReadFiles(sampleDir))) }

func fromXML(files ...string) Result {
	var r xmlReader
	for _, text := range files {
		must(0, r.parse("test.xml", []byte(text)))
	}
	return convert(&r.Export)
}

// expect looks for each line of want in the result's notes and JSON, without quotes.
func expect(t *testing.T, r Result, want string) {
	t.Helper()
	got := fmt.Sprint(r.Notes) + strings.ReplaceAll(string(must(json.Marshal(r))), `"`, "")
	for line := range strings.Lines(want) {
		if !strings.Contains(got, strings.TrimSpace(line)) {
			t.Errorf("%q is missing in %.3000s", strings.TrimSpace(line), got)
		}
	}
}

func TestSampleReport(t *testing.T) {
	r := sample()
	expect(t, r, `left out job STOCKTAKE/TELL_HQ not imported: Futago has no job links
		left out monitor SQL_ERP not imported: its oracle URL
		left out job kick LOCK_GONE not imported
		approximated job kick EVERY_100
		futago user add kacho --role APPROVERS,OPERATORS
		runs.session_days to 400
		to:[ops@example.jp],cc:[kacho@example.jp]
		calendar:DAYTIME,confirm:2
		strict:true
		alerts:[job-ended],priorities:[info],keys:[SHIPPING]`)
	if r.Units[2].Jobs[0].Queue != "DB_HEAVY" {
		expect(t, r, "left out job SHIPPING/CLOSE its queue")
	}
	if notes := fmt.Sprint(r.Notes); strings.Contains(notes, "sample-") || strings.Contains(notes, "no counterpart in") {
		t.Errorf("a password or an unread setting: %s", notes)
	}
}

// TestUnknownSettingsAreReported adds a setting to every element of the sample.
func TestUnknownSettingsAreReported(t *testing.T) {
	export, count := must(ReadFiles(sampleDir)), 0
	var walk func(e *element, visit func(*element))
	walk = func(e *element, visit func(*element)) {
		if e.children != nil && !e.consumed && e.name != "common" && e.name != "schemaInfo" {
			visit(e)
			for _, child := range e.children {
				walk(child, visit)
			}
		}
	}
	added := map[*element]string{}
	for _, d := range export.documents {
		walk(d.root, func(e *element) {
			added[e] = fmt.Sprintf("novel%04d", len(added))
			e.set(added[e], "hunter2")
		})
	}
	notes := fmt.Sprint(convert(export).Notes)
	for _, d := range export.documents {
		walk(d.root, func(e *element) { // it skips what is left out as a whole
			count++
			if !strings.Contains(notes, added[e]) {
				t.Errorf("%s: a setting of %s is not reported", d.source, e.name)
			}
		})
	}
	if count < len(added)*8/10 || strings.Contains(notes, "hunter2") {
		t.Errorf("%d of %d were checked: %s", count, len(added), notes)
	}
}

func TestSampleSchedules(t *testing.T) {
	r := sample()
	all := append(convert(must(ReadFiles("testdata/export-6.2"))).Triggers, r.Triggers...)
	tokyo := time.FixedZone("", 9*3600)
	for when, want := range map[string]string{
		"DAILY 01-05": "1 01:30", "FRIDAY 01-08": "1 18:00", "FRIDAY 01-09": "0", "POLL 01-09": "16 08:05", "POLL 01-10": "0", "POLL 01-11": "0", "POLL 01-12": "44 08:05",
		"MONTHLY 02-28": "1 20:00", "MONTHLY 02-27": "0", "TENTH 01-10": "0", "TENTH 01-11": "0", "TENTH 01-12": "1 07:00", "TENTH 04-10": "1 07:00", "HALF_HOURLY 01-05": "48 00:10",
	} {
		name, day, _ := strings.Cut(when, " ")
		from := must(time.ParseInLocation(time.DateOnly, "2027-"+day, tokyo))
		named := all[slices.IndexFunc(all, func(t futago.Trigger) bool { return t.Name == name })]
		times := must(trigger.New(named, must(calendar.Compile(r.Calendars)))).Plan(from, from.AddDate(0, 0, 1), 100)
		got := fmt.Sprint(len(times))
		if len(times) > 0 {
			got += times[0].In(tokyo).Format(" 15:04")
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", when, got, want)
		}
	}
}

func TestSampleThresholds(t *testing.T) {
	all := sample().Monitors
	for name, cases := range map[string]map[float64]string{
		"CPU": {0: "ok", 79.9: "ok", 80: "warning", 95: "critical"}, "SQL_FREE": {49: "critical", 199: "warning", 200: "ok", 5000: "critical"},
	} {
		m := &all[slices.IndexFunc(all, func(m monitoring.Monitor) bool { return m.Name == name })]
		for v, want := range cases {
			monitoringtest.Expect(t, m, monitoring.Result{monitoring.Item{}.With("value", v).With("used_percent", v)}, "^"+want)
		}
	}
}

func TestSampleRules(t *testing.T) {
	r := sample()
	line := func(text string) *futago.Trap {
		return &futago.Trap{Kind: futago.KindCustomTrap, Message: text, Custom: &futago.CustomFields{FacilityID: "web1", Key: "LOG_APP"}}
	}
	trap := func(number, value string) *futago.Trap {
		return &futago.Trap{Kind: futago.KindSNMPTrap, Parsed: true, Source: netip.MustParseAddrPort("127.0.0.42:162"), SNMP: &futago.SNMPFields{
			Version: "1", TrapOID: "1.3.6.1.4.1.32473.1.0." + number, Varbinds: []futago.Varbind{{OID: "1.3.6.1.4.1.32473.2", Value: value}},
		}}
	}
	for event, want := range map[*futago.Trap]string{
		line("Fatal error"): "critical Fatal error", line("WARN low"): "warning", line("FATAL 在庫なし"): "ignored", line("x WARN low"): "nothing", line("warn low"): "nothing",
		line("a timeout"): "warning", line("timeout, retry"): "nothing", line("起動しました"): "info",
		trap("5", "12"): "critical バッテリ運転 残り12分", trap("6", ""): "unknown", trap("9", "passed"): "info", trap("9", "not passed"): "warning",
	} {
		trial := must(eventrule.NewTrial(eventrule.Config{Names: mib.NewTable(nil), Nodes: node.Of(r.Repository)}, eventrule.Draft{Rules: r.Rules}))
		trial.Add(eventrule.Occurrence{Trap: event, Count: 1})
		got := "nothing"
		for _, f := range trial.Report(time.Time{}, true).Findings {
			got = f.Effect + " " + f.Message
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("%q %v: got %s, want %s", event.Message, event.SNMP, got, want)
		}
	}
}

func TestMonitorTypes(t *testing.T) {
	const (
		numbers = `<numericValue priority="3" thresholdLowerLimit="1" thresholdUpperLimit="10"/><numericValue priority="2" thresholdLowerLimit="10" thresholdUpperLimit="20"/>`
		texts   = `<stringValue orderNo="2" priority="0" pattern=".*"/><stringValue orderNo="1" priority="3" pattern="OK"/>`
	)
	for _, c := range [][4]string{
		{"ping", `runCount="2">`, numbers, "latency_ms:{warning:1,critical:10,inclusive:true},loss_percent:{warning:10,critical:20"},
		{"port", `serviceId="008" portNo="993">`, numbers, "tcp:{port:993,banner:^\\\\* OK,tls:true"},
		{"port", `portNo="70000">`, numbers, "the value of portNo is not valid"},
		{"process", `command=".*sshd" param=".*">`, numbers, "low:{critical:1}"},
		{"perf", `itemCode="DSK0202_DVC_IO_BYTE_OUT" deviceDisplayName="sda">`, numbers, "disk_io:{},include:^sda$,thresholds:{write_bytes_per_second"},
		{"perf", `itemCode="NET0601_DVC_BYTE_RCV">`, numbers, "in_bps:{warning:80"},
		{"perf", `itemCode="MEM0400_SWAP_IO">`, numbers, "does not measure"},
		{"snmp", `snmpOid=".1.3.6.1.2.1.1.5.0">`, texts, "expect:(?s:^(?:OK)$)"},
		{"sql", `connectionUrl="jdbc:sqlserver://db:1433;databaseName=x" user="u" query="SELECT 1">`, numbers, "driver:sqlserver,host:db,port:1433,database:x"},
		{"custom", `command="probe #[FACILITY_ID]" executeType="1" selectedFacilityId="n">`, numbers, "via:n\nrun:[/bin/sh,-c,probe {{node.id}}]"},
		{"custom", `command="probe #[SNMP_COMMUNITY]">`, numbers, "not imported: the variable #[SNMP_COMMUNITY]"},
		{"customTrap", `targetKey="t.*">`, numbers, "set:M@low"},
		{"syslog", `>`, texts + `<stringValue orderNo="3" pattern="[a[b]]"/>`, "pattern:(?s:^(?:OK)$),text:${line}\nleft out monitor M pattern 3"},
		{"winEvent", `levelCritical="true" levelError="true"><log><log>System</log></log><log>Application</log>`, texts, "event_log:{name:Application,level:error}\ntag:M@log2"},
		{"httpScenario", `><pageValue url="http://x/" priority="0"><patternValue pattern="a" processType="false"/></pageValue>`, "", "steps:[{url:http://x/,status:[200],expect:"},
		{"jmx", `>`, numbers, "left out jmxMonitor M in test.xml not imported"},
	} {
		kind := 1 + strings.Count(c[2], `"OK"`)
		expect(t, fromXML(fmt.Sprintf(`<%sMonitors><%[1]sMonitor><monitor monitorId="M" facilityId="n" monitorType="%d"/><%[1]sInfo %[3]s</%[1]sInfo>%[4]s</%[1]sMonitor></%[1]sMonitors>`,
			c[0], kind, c[1], c[2])), c[3])
	}
}

func TestCalendarsAndChannels(t *testing.T) {
	expect(t, fromXML(`<calendar><calendarInfo calendarId="C" validTimeFrom="1970-01-01 00:00:00" validTimeTo="9999-12-31 23:59:59">
		<calendarDetailInfo yearNo="2027" monthNo="3" dayType="1" weekNo="3" weekXth="2" afterDay="1"/>
		<calendarDetailInfo monthNo="4" dayType="2" dayNo="22" startTime="-02:00:00" endTime="03:00:00"/>
		</calendarInfo><calendarInfo calendarId="EMPTY"/></calendar>`,
		`<notify><notifyInfo notifyId="CMD" notifyType="5"><notifyCommandInfo warnValidFlg="true" warnCommand="page '#[MESSAGE]'" commandTimeout="15000"/></notifyInfo>
		<notifyInfo notifyId="HOOK" notifyType="7"><notifyRestInfo warnValidFlg="true" warnRestAccessId="R"/></notifyInfo></notify>`,
		`<restAccess><restAccessInfo restAccessId="R" sendUrlString="https://example.com/"><sendHttpBody>{"text":"#[MESSAGE]"}</sendHttpBody></restAccessInfo></restAccess>`),
		`{days:[2027-03-10]},{days:[1 days before 22nd day of apr],hours:[22:00-27:00]}
		name:EMPTY
		page ''\${FUTAGO_MESSAGE}\''
		{{.Alert.Message}}`)
}

func TestExclusionAndOriginalLine(t *testing.T) {
	r := fromXML(`<syslogMonitors><syslogMonitor><monitor><monitorId>S</monitorId><facilityId>n</facilityId><monitorType>2</monitorType></monitor><syslogInfo/>
		<stringValue><orderNo>1</orderNo><pattern>test</pattern><priority>4</priority><processType>false</processType></stringValue>
		<stringValue><orderNo>2</orderNo><pattern>.*</pattern><priority>0</priority><message>found</message></stringValue></syslogMonitor></syslogMonitors>`)
	if len(r.Rules) != 2 || !r.Rules[0].Ignore || r.Rules[1].Detail != "${line}" {
		t.Errorf("%+v %v", r.Rules, r.Notes)
	}
}

func TestSecretsAndUnreadableJobs(t *testing.T) {
	r := fromXML(`<RepositoryNode><NodeInfo facilityId="db" platformFamily="LINUX"/></RepositoryNode>`,
		`<NodeVariableList><NodeVariableInfo facilityId="db" nodeVariableName="DB_PASSWORD" nodeVariableValue="hunter2"/></NodeVariableList>`,
		`<jobMasters><JobInfo id="U" jobunitId="U" type="0"><param paramId="CONN" value="postgres://u:long-secret@db/x"/></JobInfo>
		<JobInfo id="A" jobunitId="U" parentJobId="U" type="2" facilityId="INTERNAL" startCommand="x"/>
		<JobInfo id="B" jobunitId="U" parentJobId="U" type="2" facilityId="n" startCommand="x" exclusiveBranch="true"><exclusiveJobValue next="A"/></JobInfo></jobMasters>`)
	expect(t, r, "type:secret\nscope INTERNAL; an approval\ncannot be read; the job is held")
	if !r.Repository.Nodes[0].IsSecret("DB_PASSWORD") {
		t.Error("the node's password is no secret")
	}
}

func TestUnconvertedBranchesAreHeld(t *testing.T) {
	const command = ` jobunitId="U" parentJobId="U" type="2" facilityId="n" startCommand="x"`
	const afterA = `><objectGroup><objectInfo type="0" jobId="A" status="0"/></objectGroup></JobInfo>`
	const held = " the branches of A no longer exclude each other, so skip those that must not run; the job is held\n"
	expect(t, fromXML(`<jobMasters><JobInfo id="U" jobunitId="U" type="0"/>
		<JobInfo id="A"`+command+` exclusiveBranch="true"><exclusiveJobValue next="B"/></JobInfo>
		<JobInfo id="B"`+command+afterA+`<JobInfo id="C"`+command+afterA+`</jobMasters>`), "U/B"+held+"U/C"+held)
}

func TestRoleWithLowerGrant(t *testing.T) {
	expect(t, fromXML(`<Role><RoleInfo roleId="RO"/></Role>`,
		`<SystemPrivilege><SystemPrivilegeInfo roleId="RO" systemFunction="JobManagement" systemPrivilege="EXEC"/></SystemPrivilege>`,
		`<ObjectPrivilege><ObjectPrivilegeInfo roleId="RO" objectType="JOB" objectId="U" objectPrivilege="READ"/></ObjectPrivilege>`,
		`<jobMasters><JobInfo id="U" jobunitId="U" type="0" ownerRoleId="PAY"/></jobMasters>`), "jobs:read\nit covers every job unit")
}

func TestStoredSettingsStay(t *testing.T) {
	site := node.New([]futago.Node{{ID: "web1", Credentials: []string{"own"}}}, []futago.Scope{{ID: "WMS", Credentials: []string{"shared"}}})
	expect(t, must(Convert(must(ReadFiles(sampleDir)), Options{Nodes: site})), "credentials:[own]\ncredentials:[shared]")
}

func TestReadFiles(t *testing.T) {
	var archive bytes.Buffer
	w, name := zip.NewWriter(&archive), filepath.Join(t.TempDir(), "export")
	must(0, errors.Join(w.AddFS(os.DirFS(sampleDir)), w.Close(), os.WriteFile(name, archive.Bytes(), 0o600)))
	if !bytes.Equal(must(json.Marshal(convert(must(ReadFiles(name))))), must(json.Marshal(sample()))) {
		t.Error("the zip file converts differently")
	}
	for text, want := range map[string]string{
		"<a>\n<b></a>": "export.xml: line 2, column 8", "<a><b>": "unexpected EOF", "": "one root", `<a p="x&hunter2"/>`: "entity", strings.Repeat("<a>", 100): "levels",
		"<a/>junk": "outside the root", `<a p="1" p="2"/>`: "occurs twice",
	} {
		must(0, os.WriteFile(name+".xml", []byte(text), 0o600))
		if _, err := ReadFiles(name + ".xml"); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%q: got %v", text, err)
		}
	}
	expect(t, fromXML(`<?xml version="1.0" encoding="Shift_JIS"?><Role><RoleInfo roleId="R" roleName="`+"\x83\x49\x83\x79\x83\x8c\x81\x5b\x83\x5e"+`"/></Role>`), "オペレータ")
}

// FuzzConvert replaces or removes one setting of the sample, and adds a file.
func FuzzConvert(f *testing.F) {
	for i := range 20 {
		f.Add(uint(i*97), []string{"", "-1", "x", "true", "99"}[i%5], "<jobMasters><JobInfo/></jobMasters>")
	}
	f.Fuzz(func(t *testing.T, at uint, value, file string) {
		r := xmlReader{Export: *must(ReadFiles(sampleDir))}
		_ = r.parse("added.xml", []byte(file))
		var all []*element
		for _, d := range r.documents {
			all = append(all, d.root)
		}
		for i := 0; i < len(all); i++ {
			all = append(all, all[i].children...)
		}
		e := all[at%uint(len(all))]
		e.text, e.children = value, nil
		result, _ := Convert(&r.Export, Options{Nodes: node.New(nil, nil)})
		if notes := fmt.Sprint(result.Notes); strings.Contains(notes, "sample-") && !strings.Contains(value+file, "sample-") {
			t.Errorf("a password in %s", notes)
		}
	})
}

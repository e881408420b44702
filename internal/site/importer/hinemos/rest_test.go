package hinemos

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

var replies = map[string]string{
	"repository/node_withoutNodeConfigInfo": `{"total":1,"nodeInfoList":[{"facilityId":"db"}]}`,
	"repository/node/db": `{"facilityId":"db","valid":true,"platformFamily":"LINUX","ipAddressVersion":"IPV4","ipAddressV4":"192.0.2.1","snmpVersion":"TYPE_V1",
		"nodeVariableInfo":[{"nodeVariableName":"V","nodeVariableValue":"1"}],"nodeCpuInfo":[],"contact":null,"novel":7}`,
	"repository/facility_tree": `{"data":{"facilityType":"TYPE_COMPOSITE"},"children":[{"data":{"facilityId":"OS","facilityType":"TYPE_SCOPE","builtInFlg":true}},
		{"data":{"facilityId":"S","facilityType":"TYPE_SCOPE","valid":true},"children":[{"data":{"facilityId":"db","facilityType":"TYPE_NODE"}}]}]}`,
	"calendar/calendar":      `[{"calendarId":"C"}]`,
	"calendar/calendar/C":    `{"calendarId":"C","validTimeTo":"2030-01-01 00:00:00.000","calendarDetailList":[{"dayType":"DAY_OF_WEEK","weekNo":"MONDAY","weekXth":"SECOND_WEEK"}]}`,
	"common/hinemosProperty": `[{"key":"mail.smtp.host","type":"STRING","value":"mail"},{"key":"mail.from.address","value":"h@example.com"}]`,
	"notify/notify":          `[{"notifyId":"N","notifyType":"MAIL"}]`,
	"notify/mail/N":          `{"notifyId":"N","notifyType":"MAIL","renotifyType":"NO_NOTIFY","notifyMailInfo":{"warnValidFlg":true,"warnMailAddress":"a@example.com;BCC:b@example.com"}}`,
	"monitorsetting/monitor": `[{"monitorId":"M"}]`,
	"monitorsetting/monitor/M": `{"monitorId":"M","monitorType":"NUMERIC","facilityId":"S","runInterval":"MIN_05","portCheckInfo":{"serviceId":"SMTP","portNo":25},
		"notifyRelationList":[{"notifyId":"N","notifyType":"MAIL"}],"numericValueInfo":[{"monitorNumericType":"BASIC","priority":"INFO","thresholdUpperLimit":100.0},
		{"monitorNumericType":"CHANGE","priority":"INFO","thresholdUpperLimit":1.0}]}`,
	"job/setting/job_treeFull": `{"data":{"type":"COMPOSITE"},"children":[{"data":{"jobunitId":"U","id":"U","type":"JOBUNIT"},"children":[
		{"data":{"jobunitId":"U","id":"A","type":"JOB","command":{"facilityID":"db","startCommand":"a"},"endStatus":[{"type":"WARNING","value":7,"startRangeValue":10,"endRangeValue":19}]}},
		{"data":{"jobunitId":"U","id":"B","type":"JOB","command":{"facilityID":"S","processingMethod":"RETRY","startCommand":"b"},"waitRule":{"condition":"AND","endCondition":true,
		"endStatus":"ABNORMAL","endValue":-1,"objectGroup":[{"conditionType":"OR","jobObjectList":[{"type":"JOB_END_VALUE","jobId":"A","value":"5","decisionCondition":"GREATER_THAN"}]}]}}}]}]}`,
	"job/setting/kick":            `[{"id":"K","type":"SCHEDULE"},{"id":"L","type":"JOBLINKRCV"}]`,
	"job/setting/kick/schedule/K": `{"id":"K","jobunitId":"U","jobId":"U","valid":true,"calendarId":"C","scheduleType":"WEEK","week":7,"hour":26,"minute":15}`,
}

func TestREST(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, path, _ := strings.Cut(r.URL.Path, "RestEndpoints/")
		switch body, _ := io.ReadAll(r.Body); {
		case r.URL.Path == "/HinemosWeb/api/AccessRestEndpoints/access/login" && string(body) == `{"password":"right","userId":"hinemos"}`:
			fmt.Fprint(w, `{"token":{"tokenId":"T"},"managerInfo":{"timeZoneOffset":3600000}}`)
		case r.Method != http.MethodGet || r.Header.Get("Authorization") != "Bearer T":
			w.WriteHeader(http.StatusUnauthorized)
		default:
			fmt.Fprint(w, cmp.Or(replies[path], "[]"))
		}
	}))
	defer server.Close()
	if _, err := (Manager{server.URL, "hinemos", "wrong"}).Read(t.Context()); err == nil || !strings.Contains(err.Error(), "401") {
		t.Errorf("got %v", err)
	}
	r := convert(must(Manager{server.URL + "/HinemosWeb/", "hinemos", "right"}.Read(t.Context())))
	expect(t, r, `snmp:{version:1},variables:{V:1}
		scopes:[{id:S,nodes:[db]}]
		time_zone:Etc/GMT-1,until:2029-12-31,rules:[{days:[2nd mon]}]
		latency_ms:{critical:100,
		alerts:[M],priorities:[warning],channels:[N,N@2]
		when:{job:A,ended:[warning]},on:S,nodes:failover
		cron:15 2 * * sun,calendar:C
		left out job kick L
		node db no counterpart in Futago: novel}`)
	if notes := fmt.Sprint(r.Notes); strings.Count(notes, "no counterpart in") != 1 {
		t.Error(notes)
	}
}

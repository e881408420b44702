package manager_test

import (
	"fmt"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/browsertest"
)

// addSampleSite gives the pages that a shift does not visit something to show.
func (r remote) addSampleSite() {
	r.do(200, "PUT", "repository", `{"nodes":[
		{"id":"web2","platform":"linux","addresses":["192.0.2.12"]}, {"id":"db1","name":"Orders database","platform":"linux","addresses":["192.0.2.21"]},
		{"id":"db2","platform":"linux","addresses":["192.0.2.22"]}, {"id":"files1","platform":"windows","addresses":["192.0.2.31"]},
		{"id":"core-sw1","name":"Core switch","platform":"network","addresses":["192.0.2.1"]}], "scopes":[
		{"id":"WEB","nodes":["web1","web2"]}, {"id":"DATABASE","nodes":["db1","db2"]}, {"id":"SWITCHES","nodes":["core-sw1"]}, {"id":"OFFICE","nodes":["files1"]}]}`,
		"Content-Type", "application/json")
	r.do(200, "PUT", "calendars/office", `{"name":"office","time_zone":"Asia/Tokyo","rules":[{"days":["mon-fri"],"hours":["09:00-17:30"]}]}`)
	r.do(204, "PUT", "triggers/nightly", `{"name":"nightly","start":{"unit":"repair"},"schedule":{"cron":"30 2,14 * * *"}}`)
	for _, a := range [][4]string{
		{"link-down", "critical", "core-sw1", "Interface GigabitEthernet0/12, changed state to down"},
		{"raid", "critical", "db1", "md0: Disk failure on sdb1, disabling device"},
		{"replication-lag", "warning", "db2", "replication is 312 s behind the primary"},
		{"backup", "warning", "files1", "backup finished with 3 skipped files"},
	} {
		r.do(200, "PUT", "rules/"+a[0], fmt.Sprintf(`{"name":%q,"priority":%q,"event":{"pattern":%q},"message":%[3]q}`, a[0], a[1], a[3]))
		r.s.sendAs(a[2], a[3], r.at)
		r.await("alerts", a[0])
	}
}

// tour inspects every page in both languages, in the dark scheme and on a phone.
func (r remote) tour(b *browsertest.Browser, base, session, run string, event uint64) {
	r.do(200, "PUT", "guests/web2", `{"name":"web2","hypervisor":"n1","probes":[{"name":"nginx","process":{"names":["nginx"]}}]}`)
	r.do(204, "PUT", "groups/web", `{"name":"web","resources":[{"name":"http","virtual_service":{"address":"192.0.2.20","port":80,"real_servers":[{"address":"192.0.2.12"}]}}]}`)
	r.s.awaitEqual()
	pages := []struct{ name, path, english, japanese string }{
		{"alerts", "/alerts", "notified", "通知済み"},
		{"alert", "/alerts/1", "acknowledged by mai", "mai が確認済み"},
		{"events", "/events", "Choose a bar", "棒を選ぶ"},
		{"event", fmt.Sprint("/events/", event), "Receipts", "受信時刻"},
		{"sessions", "/sessions", "Succeeded", "成功"},
		{"session", session, "3 of 3 jobs succeeded", "3 件が正常終了"},
		{"job", session + "/jobs/fix", "Run again", "このセッションの開始時の定義で実行します"},
		{"run", run, "exit 0", "終了コード 0"},
		{"units", "/jobs", "Last result", "前回の結果"},
		{"unit", "/jobs/repair", "after fix and after log", "fix の後 かつ log の後"},
		{"schedule", "/schedule?days=7", "Next start", "次回の開始"},
		{"nodes", "/nodes", "New node", "ノードを追加"},
		{"node", "/nodes/n1?range=5m", "Drag across", "ドラッグ"},
		{"agents", "/agents", "healthy", "正常"},
		{"calendars", "/calendars", "Time zone", "タイムゾーン"},
		{"calendar", "/calendars/office", "Monday", "最初に該当"},
		{"groups", "/groups", "running on", "で稼働中"},
		{"group", "/groups/" + futago.ManagersGroup, "History", "履歴"},
		{"lb", "/lb", "Real server", "実サーバー"},
		{"guests", "/guests", "Probe", "プローブ"},
		{"cluster", "/cluster", "planned switchover", "計画切り替え"},
		{"config", "/config", "Template", "テンプレート"},
		{"form", "/config?kind=monitors&name=shop", "Thresholds", "しきい値"},
		{"audit", "/audit", "done", "成功"},
		{"problem", "/nodes/missing", "there is no node", "存在しません"},
	}
	for _, language := range []string{"en", "ja"} {
		b.Eval(fmt.Sprintf("document.cookie = 'futago-language=%s; path=/; secure'", language))
		for _, p := range pages {
			b.Open(base + p.path)
			b.See("html[lang="+language+"] main", map[string]string{"en": p.english, "ja": p.japanese}[language])
			b.Until("!document.querySelector('#cluster-line:not(:has(.is))')")
			b.Inspect(language + "-" + p.name)
		}
	}
	for _, variant := range []string{"dark", "phone"} {
		if variant == "dark" {
			b.Call("Emulation.setEmulatedMedia", `{"features":[{"name":"prefers-color-scheme","value":"dark"}]}`)
		} else {
			b.Call("Emulation.setEmulatedMedia", `{"features":[]}`)
			b.Resize(390, 1200)
		}
		for _, p := range pages {
			b.Open(base + p.path)
			b.See("main", p.japanese)
			b.Inspect(variant + "-" + p.name)
		}
	}
	b.Click(".who button", "")
	b.See("h1", "サインイン")
	b.Inspect("ja-sign-in")
}

package notify

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/japanese"
)

// language has the default templates of a channel, and the words that they use.
type language struct {
	subject, text string
	// words translates priorities, reasons and the label of a link. Others stay as they are.
	words map[string]string
	facts *fact.Language
	// units are those of days, hours, minutes and seconds in duration, and spokenUnits those in span.
	units, spokenUnits [4]string
}

var languages = map[string]language{
	"en": {
		subject: `{{if .Upgrade}}After the upgrade: {{end}}[{{upper .Alert.Label}}{{if .Alert.Over}}, OVER{{else if and .Alert.NoData (ne .Alert.Priority "unknown")}}, NO DATA{{end}}] {{.Alert.Title}}{{with slice .Alerts 1}} and {{len .}} more` +
			`{{else}}{{with brief .Alert}}: {{.}}{{end}}{{if .Alert.Recovered}}, after {{span .Alert.Lasted}}{{end}}{{end}}`,
		text: `{{if .Upgrade}}The upgrade of Futago has brought these alerts to light. They may be old, and do not escalate.
{{with .Unlisted}}Further alerts that are not listed: {{.}}. See futago alerts.
{{end}}
{{end}}{{range .Alerts}}{{upper .Label}}{{if .Over}} (already over){{end}}: {{.Title}}{{if .Flapping}} (flapping){{end}}{{if .NoData}} (no data){{end}}
{{.Message}}
{{with .Was}}The problem was: {{statement .}}
{{end}}{{with .Advice}}Advice: {{statement .}}
{{end}}{{if and .Detail (not .HasRawDetail)}}{{.Detail}}
{{end}}{{with .Where}}Node: {{.}}
{{end}}Since: {{time .Since}}
{{if eq .Reason "again"}}Again: {{time .At}}
{{end}}{{if not .EndedAt.IsZero}}Ended: {{time .EndedAt}}, after {{span .Lasted}}
{{end}}{{if .HasRawDetail}}Event: {{.Detail}}
{{end}}{{with .Description}}About: {{.}}
{{end}}{{if and .Runbook (not .ShippedRunbook)}}Runbook: {{.Runbook}}
{{end}}{{with .Owner}}Acknowledged by: {{.}}
{{end}}{{with .AckLink}}Acknowledge: {{.}}
{{end}}{{if .ID}}Alert {{.ID}}, {{.Reason}}{{else if .Link}}Console{{end}}{{with .Link}}: {{.}}{{end}}

{{end}}`,
		facts:       fact.English,
		units:       [4]string{"d ", "h ", "m ", "s "},
		spokenUnits: [4]string{" d ", " h ", " min ", " s "},
	},
	"ja": {
		subject: `{{if .Upgrade}}アップグレード後: {{end}}【{{word .Alert.Label}}{{if .Alert.Over}}・終了済み{{else if and .Alert.NoData (ne .Alert.Priority "unknown")}}・データなし{{end}}】{{with .Alert.Node}}{{.}}: {{end}}{{.Alert.Name}}{{with .Alert.Shown.Key}} [{{.}}]{{end}}{{with slice .Alerts 1}} ほか{{len .}}件` +
			`{{else}}{{with brief .Alert}}: {{.}}{{end}}{{if .Alert.Recovered}}（継続時間 {{span .Alert.Lasted}}）{{end}}{{end}}`,
		text: `{{if .Upgrade}}Futago のアップグレードで次のアラートが見つかりました。以前からの障害の可能性があり、エスカレーションはしません。
{{with .Unlisted}}ここに載っていないアラート: {{.}} 件。futago alerts で確認してください。
{{end}}
{{end}}{{range .Alerts}}{{word .Label}}{{if .Over}}（すでに終了）{{end}}: {{.Name}}{{with .Shown.Key}} [{{.}}]{{end}}{{if .Flapping}}（状態が不安定）{{end}}{{if .NoData}}（データなし）{{end}}
{{.Message}}
{{with .Was}}発生していた問題: {{statement .}}
{{end}}{{with .Advice}}対処: {{statement .}}
{{end}}{{if and .Detail (not .HasRawDetail)}}{{.Detail}}
{{end}}{{with .Where}}ノード: {{.}}
{{end}}発生: {{time .Since}}
{{if eq .Reason "again"}}再発: {{time .At}}
{{end}}{{if not .EndedAt.IsZero}}終了: {{time .EndedAt}}（継続時間 {{span .Lasted}}）
{{end}}{{if .HasRawDetail}}イベント: {{.Detail}}
{{end}}{{with .Description}}説明: {{.}}
{{end}}{{if and .Runbook (not .ShippedRunbook)}}対応手順: {{.Runbook}}
{{end}}{{with .Owner}}対応者: {{.}}
{{end}}{{with .AckLink}}対応を引き受ける: {{.}}
{{end}}{{if .ID}}アラート {{.ID}}、{{word .Reason}}{{else if .Link}}コンソール{{end}}{{with .Link}}: {{.}}{{end}}

{{end}}`,
		words: map[string]string{
			"critical": "危険", "warning": "警告", "unknown": "不明", "info": "情報", "ok": "復旧", "removed": "監視終了",
			"new": "新規", "changed": "重要度の変更", "reminder": "再通知", "escalation": "エスカレーション", "resolved": "復旧", "again": "再発",
			"expired": "期限切れ", "closed": "手動で終了", "partly ok": "一部復旧", "failed again": "復旧後に再発",
			"acknowledged": "対応中", openLink: "Futago で開く", ackLink: "対応を引き受ける",
		},
		facts:       japanese.Language,
		units:       [4]string{"日", "時間", "分", "秒"},
		spokenUnits: [4]string{"日", "時間", "分", "秒"},
	},
}

// translated returns notices whose messages are in the language.
func (l language) translated(list []alert.Notice) []alert.Notice {
	if l.facts == fact.English {
		return list
	}
	list = slices.Clone(list)
	for i, n := range list {
		list[i].Message = l.facts.Text(alert.Said(n.Source, n.Message, n.Fact))
	}
	return list
}

// word takes a priority or a reason, which templates have as different types.
func (l language) word(v any) string {
	if w, ok := l.words[fmt.Sprint(v)]; ok {
		return w
	}
	return fmt.Sprint(v)
}

// duration writes the two largest units.
func (l language) duration(d time.Duration) string {
	s := max(0, int64(d.Round(time.Second).Seconds()))
	parts := [4]int64{s / 86400, s / 3600 % 24, s / 60 % 60, s % 60}
	for i, n := range parts[:3] {
		if n > 0 {
			return strings.TrimSpace(fmt.Sprintf("%d%s%d%s", n, l.units[i], parts[i+1], l.units[i+1]))
		}
	}
	return strings.TrimSpace(fmt.Sprintf("%d%s", s, l.units[3]))
}

// escaped returns a message in which escape has replaced every text that may come from a device.
func escaped(m alert.Message, escape func(string) string) alert.Message {
	list := make([]alert.Notice, len(m.Alerts))
	for i, n := range m.Alerts {
		for _, s := range []*string{&n.Name, &n.Node, &n.Key, &n.Message, &n.Detail, &n.NodeName, &n.Address, &n.Description, &n.Runbook, &n.Owner} {
			*s = escape(*s)
		}
		n.Labels = maps.Clone(n.Labels)
		for name, value := range n.Labels {
			n.Labels[name] = escape(value)
		}
		n.Annotations = maps.Clone(n.Annotations)
		for name, value := range n.Annotations {
			n.Annotations[name] = escape(value)
		}
		n.Fact = fact.EditArgs(n.Fact, escape)
		n.Summary = fact.EditArgs(n.Summary, escape)
		n.Was = fact.EditArgs(n.Was, escape)
		list[i] = n
	}
	m.Alerts = list
	return m
}

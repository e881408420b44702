package groupfact

import "github.com/futago/futago/internal/fact"

// An operator's hold.
var (
	HoldOrdered = fact.Declare(fact.Kind{
		Code: "group-hold-ordered", Params: "by",
		English:  "{by} holds it",
		Japanese: "{by} が現状維持を指示しました",
	})
	ReleaseOrdered = fact.Declare(fact.Kind{
		Code: "group-release-ordered", Params: "by host",
		English:  "{by} releases it[ and confirms that {host} is off]",
		Japanese: "{by} が現状維持を解除しました[（{host} の電源断を確認）]",
	})
	Released = fact.Declare(fact.Kind{
		Code:     "group-released",
		English:  "its hold has ended",
		Japanese: "現状維持が終了しました",
	})
	Held = fact.Declare(fact.Kind{
		Code: "group-held", Params: "cause",
		English:  "it is held[, and {cause}]",
		Japanese: "現状維持中です[。{cause}]",
	})
	AwaitsRelease = fact.Declare(fact.Kind{
		Code: "awaits-release", Params: "host group",
		English:        "host {host} has not acknowledged the release",
		Advice:         "if it is powered off, run futago groups release {group} --confirm-off {host}",
		Japanese:       "ホスト {host} が現状維持の解除を確認していません",
		JapaneseAdvice: "電源が切れている場合は futago groups release {group} --confirm-off {host} を実行してください",
	})
	AwaitsExempt = fact.Declare(fact.Kind{
		Code: "awaits-exempt-host", Params: "host group",
		English:        "host {host} does not report, and may still run it without a lease",
		Advice:         "if it is powered off, run futago groups release {group} --confirm-off {host}",
		Japanese:       "ホスト {host} から報告がなく、リースなしで稼働を続けている可能性があります",
		JapaneseAdvice: "電源が切れている場合は futago groups release {group} --confirm-off {host} を実行してください",
	})
	IsHeld = fact.Declare(fact.Kind{
		Code: "group-is-held", Params: "group",
		English:        "group {group} is held, so it is neither restarted nor moved",
		Advice:         "run futago groups release {group} after the maintenance",
		Japanese:       "グループ {group} は現状維持中のため、再起動も移動もされません",
		JapaneseAdvice: "メンテナンスの後に futago groups release {group} を実行してください",
	})
)

package groupfact

import "github.com/futago/futago/internal/fact"

// Resources that have ended, and their retries.
var (
	ResourceEnded = fact.Declare(fact.Kind{
		Code: "resource-ended", Params: "resource restarts cause",
		English:  "a resource failed[ {restarts}][: {cause}]",
		Japanese: "リソースが異常になりました[（{restarts}）][: {cause}]",
	})
	Retried = fact.Declare(fact.Kind{
		Code: "retried-after-failure", Params: "host obstacles cause",
		English:  "it is retried on {host} ({obstacles}), because {cause}",
		Japanese: "{host} で再試行します（{obstacles}）。理由: {cause}",
	})
	TriesOther = fact.Declare(fact.Kind{
		Code: "tries-other-host", Params: "to cause",
		English:  "it is tried on {to} again, because {cause}",
		Japanese: "{to} で再試行します。理由: {cause}",
	})
)

// Stops that fail.
var (
	MoveUndone = fact.Declare(fact.Kind{
		Code: "move-undone", Params: "host departure group",
		English:        "{departure}, so it does not move, and starts on {@host} again",
		Advice:         "correct the stop script, or run futago groups move {group} --force",
		Japanese:       "{departure}。移動せず、{@host} で再び起動します",
		JapaneseAdvice: "停止スクリプトを修正するか、futago groups move {group} --force を実行してください",
	})
	StopKeepsFailing = fact.Declare(fact.Kind{
		Code: "stop-keeps-failing", Params: "host group",
		English:        "it stays on {@host}, because its stop script failed in the last move",
		Advice:         "correct the script and run futago groups clear {group}, or run futago groups move {group} --force",
		Japanese:       "前回の移動で停止スクリプトが失敗したため、{@host} に留まります",
		JapaneseAdvice: "スクリプトを修正して futago groups clear {group} を実行するか、futago groups move {group} --force を実行してください",
	})
	StopForced = fact.Declare(fact.Kind{
		Code: "stop-forced", Params: "host cause",
		English:  "its stop failed on {host} and was forced ({cause})",
		Japanese: "{host} での停止に失敗したため、強制停止しました（{cause}）",
	})
	StopBlocked = fact.Declare(fact.Kind{
		Code: "stop-blocked", Params: "host cause",
		English:  "its stop failed on {host}, where it may still run, so it starts nowhere else ({cause})",
		Japanese: "{host} での停止に失敗し、まだ稼働している可能性があるため、他のホストでは起動しません（{cause}）",
	})
	AlertStopFailed = fact.Declare(fact.Kind{
		Code: "group-stop-failed", Params: "group host cause",
		English:  "group {group} did not stop cleanly on host {host}: {cause}",
		Japanese: "グループ {group} はホスト {host} で正常に停止しませんでした: {cause}",
	})
)

// Hosts that groups avoid.
var (
	InMaintenance = fact.Declare(fact.Kind{
		Code: "host-in-maintenance", Params: "host",
		English:  "host {host} is in maintenance",
		Japanese: "ホスト {host} はメンテナンス中です",
	})
	NetworkFails = fact.Declare(fact.Kind{
		Code: "host-network-fails", Params: "host",
		English:  "the network check of host {host} fails",
		Japanese: "ホスト {host} のネットワーク検査が失敗しています",
	})
	NotHealthy = fact.Declare(fact.Kind{
		Code: "host-not-healthy", Params: "host",
		English:  "host {host} is not known to be healthy",
		Japanese: "ホスト {host} の正常性を確認できません",
	})
	NetworkCheck = fact.Declare(fact.Kind{
		Code:     "network-check",
		English:  "the network check",
		Japanese: "ネットワーク検査",
	})
)

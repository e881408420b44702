package groupfact

import "github.com/futago/futago/internal/fact"

// What is known of a host.
var (
	Silent = fact.Declare(fact.Kind{
		Code: "host-silent", Params: "host state",
		English:  "host {host} is silent[ ({state})]",
		Japanese: "ホスト {host} から応答がありません[（{state}）]",
	})
	PoweredOff = fact.Declare(fact.Kind{
		Code:     "host-powered-off",
		English:  "the host is confirmed to be powered off",
		Japanese: "ホストの電源断を確認済みです",
	})
	Reachable = fact.Declare(fact.Kind{
		Code:     "host-reachable",
		English:  "the host is reachable: check futago-groups there",
		Japanese: "ホストには到達できます。そのホストの futago-groups を確認してください",
	})
	Unreachable = fact.Declare(fact.Kind{
		Code:     "host-unreachable",
		English:  "the host is unreachable: it is powered off or disconnected",
		Japanese: "ホストに到達できません。電源断かネットワーク断です",
	})
	GoingDown = fact.Declare(fact.Kind{
		Code: "host-going-down", Params: "host",
		English:  "host {host} is about to go down",
		Japanese: "ホスト {host} はまもなく停止します",
	})
	CameBack = fact.Declare(fact.Kind{
		Code: "host-came-back", Params: "host",
		English:  "host {host} has come back without it",
		Japanese: "ホスト {host} は復帰しましたが、グループは稼働していません",
	})
	HealthyAgain = fact.Declare(fact.Kind{
		Code: "host-healthy-again", Params: "host",
		English:  "host {host} is healthy again",
		Japanese: "ホスト {host} が正常に戻りました",
	})
	Barred = fact.Declare(fact.Kind{
		Code: "host-is-barred", Params: "host cause",
		English:  "host {host} is barred from running groups[ ({cause})]",
		Japanese: "ホスト {host} はグループの実行対象外です[（{cause}）]",
	})
	ByOperator = fact.Declare(fact.Kind{
		Code: "by-operator", Params: "by reason",
		English:  "{by}[: {reason}]",
		Japanese: "{by}[: {reason}]",
	})
)

// What keeps a group off a host, or from failing over.
var (
	NoOtherHost = fact.Declare(fact.Kind{
		Code:     "no-other-host",
		English:  "it has no other host",
		Japanese: "他のホストがありません",
	})
	NotEligible = fact.Declare(fact.Kind{
		Code: "host-not-eligible", Params: "host cause",
		English:  "host {host} is not eligible ({cause})",
		Japanese: "ホスト {host} は条件を満たしていません（{cause}）",
	})
	MonitorUnfit = fact.Declare(fact.Kind{
		Code: "standby-monitor-fails", Params: "monitor cause",
		English:  "{monitor}[: {cause}]",
		Japanese: "{monitor}[: {cause}]",
	})
	NotReporting = fact.Declare(fact.Kind{
		Code:     "standby-not-reporting",
		English:  "it does not report; check the host and its futago-groups service",
		Japanese: "報告がありません。ホストと、その futago-groups サービスを確認してください",
	})
	Apart = fact.Declare(fact.Kind{
		Code: "must-run-apart", Params: "other host",
		English:  "{other} is on host {host}, and the two must run apart",
		Japanese: "同居できない {other} がホスト {host} にあります",
	})
	FailedThere = fact.Declare(fact.Kind{
		Code: "failed-there", Params: "host at cause",
		English:  "it failed on {host} at {at} UTC ({cause})",
		Japanese: "{at} UTC に {host} で失敗しました（{cause}）",
	})
	AwaitsClear = fact.Declare(fact.Kind{
		Code: "awaits-clear", Params: "group cause",
		English:  "{cause}; after the repair, run futago groups clear {group}",
		Japanese: "{cause}。修復後に futago groups clear {group} を実行してください",
	})
	StillRuns = fact.Declare(fact.Kind{
		Code: "still-runs", Params: "host",
		English:  "part of it still runs on {host}",
		Japanese: "{host} で一部がまだ稼働しています",
	})
	LimitReached = fact.Declare(fact.Kind{
		Code: "failover-limit-reached", Params: "limited",
		English:  "{limited} has reached its failover limit",
		Japanese: "{limited} がフェイルオーバー回数の上限に達しました",
	})
	MovePaused = fact.Declare(fact.Kind{
		Code: "move-paused", Params: "to at",
		English:  "it has just moved, and returns to {to} at {at} UTC",
		Japanese: "移動した直後のため、{at} UTC に {to} へ戻ります",
	})
	NoFailover = fact.Declare(fact.Kind{
		Code: "no-failover-allowed", Params: "limited",
		English:  "{limited} allows no failover",
		Japanese: "{limited} はフェイルオーバーを許可していません",
	})
	ItsMonitor = fact.Declare(fact.Kind{
		Code:     "its-monitor",
		English:  "its monitor",
		Japanese: "その監視",
	})
	Resource = fact.Declare(fact.Kind{
		Code: "resource", Params: "resource",
		English:  "resource {resource}",
		Japanese: "リソース {resource}",
	})
	NoOtherCan = fact.Declare(fact.Kind{
		Code: "no-other-can", Params: "obstacles",
		English:  "no other can run it: {obstacles}",
		Japanese: "他に実行できるホストがありません: {obstacles}",
	})
	NeedsStart = fact.Declare(fact.Kind{
		Code:     "needs-start",
		English:  "it waits for an operator to start it",
		Japanese: "オペレーターによる起動を待っています",
	})
)

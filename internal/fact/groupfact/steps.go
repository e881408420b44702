package groupfact

import "github.com/futago/futago/internal/fact"

// The reports that become events. Apply writes the same prefixes before their messages.
var (
	Report = fact.Declare(fact.Kind{
		Code: "group-report", Params: "group cause",
		English:  "group {group}: {cause}",
		Japanese: "グループ {group}: {cause}",
	})
	HostReport = fact.Declare(fact.Kind{
		Code: "host-report", Params: "host cause",
		English:  "host {host}: {cause}",
		Japanese: "ホスト {host}: {cause}",
	})
)

// What an operator does with a group or a host.
var (
	Created = fact.Declare(fact.Kind{
		Code:     "group-created",
		English:  "it was made",
		Japanese: "作成されました",
	})
	Cleared = fact.Declare(fact.Kind{
		Code: "group-cleared", Params: "by",
		English:  "{by} cleared its failures",
		Japanese: "{by} が障害の記録を消去しました",
	})
	StartOrdered = fact.Declare(fact.Kind{
		Code: "group-start-ordered", Params: "by host",
		English:  "{by} starts it[ on {host}]",
		Japanese: "{by} が[ {host} での]起動を指示しました",
	})
	StopOrdered = fact.Declare(fact.Kind{
		Code: "group-stop-ordered", Params: "by",
		English:  "{by} stops it",
		Japanese: "{by} が停止を指示しました",
	})
	MoveOrdered = fact.Declare(fact.Kind{
		Code: "group-move-ordered", Params: "by host",
		English:  "{by} moves it to {host}",
		Japanese: "{by} が {host} への移動を指示しました",
	})
	MonitorsPaused = fact.Declare(fact.Kind{
		Code: "monitors-paused", Params: "by monitors",
		English:  "{by} paused monitor {monitors}",
		Japanese: "{by} が監視 {monitors} を一時停止しました",
	})
	MonitorsContinued = fact.Declare(fact.Kind{
		Code: "monitors-continued", Params: "by monitors",
		English:  "{by} continued monitor {monitors}",
		Japanese: "{by} が監視 {monitors} を再開しました",
	})
	BarOrdered = fact.Declare(fact.Kind{
		Code: "bar-ordered", Params: "by reason",
		English:  "{by} barred it from running groups[: {reason}]",
		Japanese: "{by} がグループの実行対象外にしました[: {reason}]",
	})
	BarLifted = fact.Declare(fact.Kind{
		Code: "bar-lifted", Params: "by",
		English:  "{by} allowed it to run groups again",
		Japanese: "{by} がグループの実行を再び許可しました",
	})
)

// The transitions that take a group off its host because of that host, which the cause describes.
var (
	LeavesHost = fact.Declare(fact.Kind{
		Code: "leaves-host", Params: "cause to",
		English:  "{cause}; it moves to {to}",
		Japanese: "{cause}。{to} へ移動します",
	})
	AwaitsStart = fact.Declare(fact.Kind{
		Code: "awaits-start", Params: "cause",
		English:  "{cause}; it waits for an operator to start it",
		Japanese: "{cause}。オペレーターによる起動を待っています",
	})
	NowhereToGo = fact.Declare(fact.Kind{
		Code: "nowhere-to-go", Params: "cause obstacles",
		English:  "{cause}, and no other can run it: {obstacles}",
		Japanese: "{cause}。他に実行できるホストもありません: {obstacles}",
	})
	FailsBack = fact.Declare(fact.Kind{
		Code: "fails-back", Params: "cause",
		English:  "{cause}; it fails back",
		Japanese: "{cause}。フェイルバックします",
	})
)

// The reactions to a failure, which is the cause.
var (
	Moves = fact.Declare(fact.Kind{
		Code: "moves-after-failure", Params: "to cause",
		English:  "it moves to {to}, because {cause}",
		Japanese: "{to} へ移動します。理由: {cause}",
	})
	StaysAsItIs = fact.Declare(fact.Kind{
		Code: "stays-after-failure", Params: "host obstacles cause",
		English:  "it stays on {host} as it is ({obstacles}), though {cause}",
		Japanese: "そのまま {host} に留まります（{obstacles}）。ただし、{cause}",
	})
	StopsForOperator = fact.Declare(fact.Kind{
		Code: "stops-after-failure", Params: "obstacles cause",
		English:  "it is stopped and waits for an operator ({obstacles}), because {cause}",
		Japanese: "停止してオペレーターの操作を待ちます（{obstacles}）。理由: {cause}",
	})
	StopsOnBarredHost = fact.Declare(fact.Kind{
		Code: "stops-on-barred-host", Params: "obstacles cause",
		English:  "it stops ({obstacles}), because {cause}",
		Japanese: "停止します（{obstacles}）。理由: {cause}",
	})
	RunsAgain = fact.Declare(fact.Kind{
		Code: "runs-again", Params: "cause",
		English:  "it runs again; earlier, {cause}",
		Japanese: "再び稼働しています。復旧前の状況: {cause}",
	})
	HostGivesUp = fact.Declare(fact.Kind{
		Code: "barred-after-failure", Params: "final cause",
		English:  "it is barred from running groups until an operator allows it ({final}): {cause}",
		Japanese: "オペレーターが許可するまでグループの実行対象外です（{final}）: {cause}",
	})
	FinalAction = fact.Declare(fact.Kind{
		Code: "final-action", Params: "final",
		English:  "its groups have left, so it runs the final action: {final}",
		Japanese: "グループの退避が済んだため、最終動作を実行します: {final}",
	})
)

// The other reasons to leave a host, or to stay.
var (
	WantedRestarted = fact.Declare(fact.Kind{
		Code: "restart-wanted", Params: "by host",
		English:  "{by} wants it restarted on {host}",
		Japanese: "{by} が {host} での再起動を求めています",
	})
	WantedThere = fact.Declare(fact.Kind{
		Code: "move-wanted", Params: "by host",
		English:  "{by} wants it on {host}",
		Japanese: "{by} が {host} での稼働を求めています",
	})
	Stays = fact.Declare(fact.Kind{
		Code: "stays", Params: "host cause",
		English:  "it stays on {host}: {cause}",
		Japanese: "{host} に留まります: {cause}",
	})
	Stayed = fact.Declare(fact.Kind{
		Code: "stayed", Params: "host cause",
		English:  "it stayed on {host}: {cause}",
		Japanese: "{host} に留まりました: {cause}",
	})
	Parts = fact.Declare(fact.Kind{
		Code: "parts", Params: "other to",
		English:  "it must not run beside {other}; it moves to {to}",
		Japanese: "{other} とは同居できません。{to} へ移動します",
	})
	PartsAndStops = fact.Declare(fact.Kind{
		Code: "parts-and-stops", Params: "other",
		English:  "it must not run beside {other}, and no other host can run it",
		Japanese: "{other} とは同居できず、他に実行できるホストもありません",
	})
)

// The departures: how it is known that a host no longer runs a group.
var (
	HasStopped = fact.Declare(fact.Kind{
		Code: "has-stopped", Params: "host",
		English:  "{host} has stopped it",
		Japanese: "{host} での停止が完了しました",
	})
	ConfirmedOff = fact.Declare(fact.Kind{
		Code: "confirmed-off", Params: "host",
		English:  "{host} is confirmed to be powered off",
		Japanese: "{host} の電源断を確認しました",
	})
	LeaseRanOut = fact.Declare(fact.Kind{
		Code: "lease-ran-out", Params: "host",
		English:  "{host} was silent until it must have stopped it",
		Japanese: "{host} から応答がないまま、停止が確実となる時刻を過ぎました",
	})
)

// The transitions after a departure. The second of each pair is for a group that has arrived.
var (
	Left = fact.Declare(fact.Kind{
		Code: "left", Params: "departure cause",
		English:  "{departure}[. Cause: {cause}]",
		Japanese: "{departure}[。原因: {cause}]",
	})
	Stranded = fact.Declare(fact.Kind{
		Code: "stranded", Params: "departure obstacles cause",
		English:  "{departure}; no host can run it: {obstacles}[. Cause: {cause}]",
		Japanese: "{departure}。実行できるホストがありません: {obstacles}[。原因: {cause}]",
	})
	Starts = fact.Declare(fact.Kind{
		Code: "starts", Params: "host departure",
		English:  "[{departure}; ]it starts on {host}",
		Japanese: "[{departure}。]{host} で起動します",
	})
	Started = fact.Declare(fact.Kind{
		Code: "started", Params: "host departure",
		English:  "[{departure}; ]it was started on {host}",
		Japanese: "[{departure}。]{host} で起動しました",
	})
	Resumes = fact.Declare(fact.Kind{
		Code: "resumes", Params: "host departure cause",
		English:  "[{departure}; ]it resumes on {host}. Cause: {cause}",
		Japanese: "[{departure}。]{host} で再開します。原因: {cause}",
	})
	Resumed = fact.Declare(fact.Kind{
		Code: "resumed", Params: "host departure cause",
		English:  "[{departure}; ]it resumed on {host}. Cause: {cause}",
		Japanese: "[{departure}。]{host} で再開しました。原因: {cause}",
	})
	Restarts = fact.Declare(fact.Kind{
		Code: "restarts", Params: "host departure cause",
		English:  "[{departure}; ]it restarts on {host}. Cause: {cause}",
		Japanese: "[{departure}。]{host} で再起動します。原因: {cause}",
	})
	Restarted = fact.Declare(fact.Kind{
		Code: "restarted", Params: "host departure cause",
		English:  "[{departure}; ]it was restarted on {host}. Cause: {cause}",
		Japanese: "[{departure}。]{host} で再起動しました。原因: {cause}",
	})
	FailsOver = fact.Declare(fact.Kind{
		Code: "fails-over", Params: "host departure cause",
		English:  "[{departure}; ]it fails over to {host}. Cause: {cause}",
		Japanese: "[{departure}。]{host} へフェイルオーバーします。原因: {cause}",
	})
	FailedOver = fact.Declare(fact.Kind{
		Code: "failed-over", Params: "host departure cause",
		English:  "[{departure}; ]it failed over to {host}. Cause: {cause}",
		Japanese: "[{departure}。]{host} へフェイルオーバーしました。原因: {cause}",
	})
)

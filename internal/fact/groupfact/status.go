package groupfact

import "github.com/futago/futago/internal/fact"

// The problems: why a group does not run, or what is wrong with it.
var (
	WaitsForOther = fact.Declare(fact.Kind{
		Code: "waits-for-other-host", Params: "obstacles cause",
		English:  "it waits briefly for another host ({obstacles}), because {cause}",
		Japanese: "別のホストをしばらく待ちます（{obstacles}）。理由: {cause}",
	})
	WaitsForPreferred = fact.Declare(fact.Kind{
		Code: "waits-for-preferred-host", Params: "obstacles",
		English:  "it waits briefly for a preferred host: {obstacles}",
		Japanese: "優先ホストをしばらく待ちます: {obstacles}",
	})
	StaysBroken = fact.Declare(fact.Kind{
		Code: "stays-broken", Params: "host obstacles cause",
		English:  "it stays on {host} ({obstacles}), where {cause}",
		Japanese: "{host} に留まります（{obstacles}）。{cause}",
	})
	StaysBarred = fact.Declare(fact.Kind{
		Code: "stays-on-barred-host", Params: "cause obstacles",
		English:  "{cause}, but no other can run it: {obstacles}",
		Japanese: "{cause}。ただし他に実行できるホストがありません: {obstacles}",
	})
	RunsWithoutLease = fact.Declare(fact.Kind{
		Code: "runs-without-lease", Params: "host",
		English:  "part of it still runs on host {host}, which has no lease for it: it starts when that is stopped",
		Japanese: "リースを持たないホスト {host} で一部がまだ稼働しています。それが停止すると起動します",
	})
	NoHost = fact.Declare(fact.Kind{
		Code: "no-host", Params: "obstacles",
		English:  "no host can run it: {obstacles}",
		Japanese: "実行できるホストがありません: {obstacles}",
	})
	MustFence = fact.Declare(fact.Kind{
		Code: "must-fence", Params: "host",
		English:        "host {host} is silent, and must be fenced first",
		Advice:         "see futago fence",
		Japanese:       "ホスト {host} から応答がなく、先にフェンシングが必要です",
		JapaneseAdvice: "futago fence で確認してください",
	})
	NotFenced = fact.Declare(fact.Kind{
		Code: "not-fenced", Params: "host",
		English:        "host {host} has still not been fenced, and a silent host must be fenced first",
		Advice:         "see futago fence",
		Japanese:       "ホスト {host} のフェンシングが完了していません。応答のないホストは先にフェンシングが必要です",
		JapaneseAdvice: "futago fence で確認してください",
	})
	AwaitsLease = fact.Declare(fact.Kind{
		Code: "awaits-lease", Params: "host at",
		English:  "host {host} is silent, and is certain to have stopped it at {at}",
		Japanese: "ホスト {host} から応答がありません。{at} には確実に停止しています",
	})
	StopsFirst = fact.Declare(fact.Kind{
		Code: "stops-first", Params: "host",
		English:  "host {host} stops it first",
		Japanese: "先にホスト {host} で停止します",
	})
	Starting = fact.Declare(fact.Kind{
		Code: "group-starting", Params: "host",
		English:  "host {host} is starting it",
		Japanese: "ホスト {host} で起動中です",
	})
	NotReported = fact.Declare(fact.Kind{
		Code: "not-reported", Params: "host",
		English:  "host {host} has not reported yet",
		Japanese: "ホスト {host} からまだ報告がありません",
	})
	Paused = fact.Declare(fact.Kind{
		Code: "paused-monitors", Params: "monitors",
		English:  "paused monitors: {monitors}",
		Japanese: "一時停止中の監視: {monitors}",
	})
	HostsUnknown = fact.Declare(fact.Kind{
		Code: "hosts-unknown", Params: "cause",
		English:  "the status of its hosts is unknown: {cause}",
		Japanese: "ホストの状態が不明です: {cause}",
	})
)

// What an operator must attend to. These are findings of the status, and the messages of group-down.
var (
	AwaitsOperator = fact.Declare(fact.Kind{
		Code: "group-awaits-operator", Params: "group cause",
		English:        "group {group} is stopped and waits for an operator: {cause}",
		Advice:         "see futago groups why {group}, then futago groups start {group}",
		Japanese:       "グループ {group} は停止しており、オペレーターの操作を待っています: {cause}",
		JapaneseAdvice: "futago groups why {group} で確認してから futago groups start {group} を実行してください",
	})
	NotRunning = fact.Declare(fact.Kind{
		Code: "group-not-running", Params: "group cause",
		English:        "group {group} is not running on any host: {cause}",
		Advice:         "see futago groups why {group}",
		Japanese:       "グループ {group} はどのホストでも稼働していません: {cause}",
		JapaneseAdvice: "futago groups why {group} で確認してください",
	})
	Broken = fact.Declare(fact.Kind{
		Code: "group-broken", Params: "group host cause",
		English:        "group {group} has failed on host {host}: {cause}",
		Advice:         "see futago groups why {group}",
		Japanese:       "グループ {group} はホスト {host} で障害となりました: {cause}",
		JapaneseAdvice: "futago groups why {group} で確認してください",
	})
	LostHost = fact.Declare(fact.Kind{
		Code: "group-lost-host", Params: "group cause",
		English:        "group {group} has lost its host: {cause}",
		Advice:         "see futago groups why {group}",
		Japanese:       "グループ {group} はホストを失いました: {cause}",
		JapaneseAdvice: "futago groups why {group} で確認してください",
	})
	Stray = fact.Declare(fact.Kind{
		Code: "group-stray", Params: "host group cause",
		English:  "host {host} runs, or will run, a part of group {group} outside its control: {cause}",
		Japanese: "ホスト {host} がグループ {group} の一部を管理外で実行しているか、実行する設定です: {cause}",
	})
)

// The advice of the status, and the messages of the other alerts.
var (
	CannotTakeOver = fact.Declare(fact.Kind{
		Code: "cannot-take-over", Params: "host group cause",
		English:  "host {host} cannot take over group {group}: {cause}",
		Japanese: "ホスト {host} はグループ {group} を引き継げません: {cause}",
	})
	HasPaused = fact.Declare(fact.Kind{
		Code: "group-has-paused-monitors", Params: "group",
		English:        "group {group} has paused monitors",
		Advice:         "run futago groups continue {group} after the maintenance",
		Japanese:       "グループ {group} に一時停止中の監視があります",
		JapaneseAdvice: "メンテナンスの後に futago groups continue {group} を実行してください",
	})
	StandbyUnproven = fact.Declare(fact.Kind{
		Code: "standby-unproven", Params: "group host monitor",
		English:  "group {group} has moved to host {host}, and the other host has not passed its checks yet",
		Japanese: "グループ {group} はホスト {host} へ移動しましたが、もう一方のホストはまだ監視に合格していません",
	})
	AlertFailsOver = fact.Declare(fact.Kind{
		Code: "group-fails-over", Params: "group host cause",
		English:  "group {group} fails over to host {host}. Cause: {cause}",
		Japanese: "グループ {group} はホスト {host} へフェイルオーバーします。原因: {cause}",
	})
	AlertRestarts = fact.Declare(fact.Kind{
		Code: "group-restarts", Params: "group host cause",
		English:  "group {group} restarts on host {host}. Cause: {cause}",
		Japanese: "グループ {group} はホスト {host} で再起動します。原因: {cause}",
	})
	AlertResumes = fact.Declare(fact.Kind{
		Code: "group-resumes", Params: "group host cause",
		English:  "group {group} resumes on host {host}. Cause: {cause}",
		Japanese: "グループ {group} はホスト {host} で再開します。原因: {cause}",
	})
)

// The ends of alerts.
var (
	Runs = fact.Declare(fact.Kind{
		Code: "group-runs", Params: "host",
		English:  "the group runs on host {host}",
		Japanese: "グループはホスト {host} で稼働しています",
	})
	MonitorPasses = fact.Declare(fact.Kind{
		Code: "monitor-passes", Params: "host",
		English:  "the monitor passes on host {host}",
		Japanese: "ホスト {host} で監視が正常になりました",
	})
	CanTakeOver = fact.Declare(fact.Kind{
		Code: "can-take-over", Params: "host",
		English:  "host {host} can take over the group",
		Japanese: "ホスト {host} はグループを引き継げます",
	})
	Removed = fact.Declare(fact.Kind{
		Code:     "group-removed",
		English:  "the group was removed",
		Japanese: "グループが削除されました",
	})
	Stopped = fact.Declare(fact.Kind{
		Code:     "group-stopped",
		English:  "the group is stopped",
		Japanese: "グループは停止しています",
	})
	HealthUnknown = fact.Declare(fact.Kind{
		Code:     "group-health-unknown",
		English:  "the group has paused monitors, so its health is unknown",
		Japanese: "一時停止中の監視があるため、グループの状態は不明です",
	})
	MonitorRemoved = fact.Declare(fact.Kind{
		Code:     "failed-monitor-removed",
		English:  "the monitor that failed was removed",
		Japanese: "失敗した監視が削除されました",
	})
	MonitorGone = fact.Declare(fact.Kind{
		Code:     "monitor-paused-or-removed",
		English:  "the monitor is paused or was removed",
		Japanese: "監視が一時停止中か、削除されました",
	})
	OneHost = fact.Declare(fact.Kind{
		Code:     "group-has-one-host",
		English:  "the group has only one host",
		Japanese: "グループのホストは 1 台だけです",
	})
	NoLongerUnfit = fact.Declare(fact.Kind{
		Code:     "no-longer-unfit",
		English:  "the other host no longer reports a failure",
		Japanese: "もう一方のホストは障害を報告しなくなりました",
	})
)

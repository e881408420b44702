package clusterfact

import "github.com/futago/futago/internal/fact"

// The findings about members and their data.
var (
	DatabasesDiffer = fact.Declare(fact.Kind{
		Code: "databases-differ", Params: "entry",
		English:        "the two databases differ at entry {entry}, which must not happen",
		Advice:         "take a copy of both data directories, then run futago recover on the standby",
		Japanese:       "2 つのデータベースがエントリー {entry} で一致しません。これは想定外の状態です",
		JapaneseAdvice: "両方のデータディレクトリをコピーしてから、スタンバイで futago recover を実行してください",
	})
	NoLeader = fact.Declare(fact.Kind{
		Code: "no-leader", Params: "member peer",
		English:  "manager {member} knows no leader: nothing is written, unless manager {peer} leads (check there); traps are kept in the spools meanwhile",
		Japanese: "マネージャー {member} はリーダーを認識していません: マネージャー {peer} がリーダーでない限り、書き込みは行われません（そちらで確認してください）。その間、トラップはスプールに保持されます",
	})
	Behind = fact.Declare(fact.Kind{
		Code: "member-behind", Params: "member entries",
		English:  "{@member} is {entries} entries behind and catching up",
		Japanese: "{@member} は {entries} エントリー遅れており、同期中です",
	})
	InMaintenance = fact.Declare(fact.Kind{
		Code: "maintenance", Params: "member by until reason",
		English:  "manager {member} is in maintenance by {by} until {until} UTC[: {reason}]",
		Japanese: "マネージャー {member} は {until} UTC までメンテナンス中です（設定者 {by}）[: {reason}]",
	})
	NotTakingPart = fact.Declare(fact.Kind{
		Code: "member-inactive", Params: "member cause",
		English:  "{@member} does not take part: {cause}",
		Japanese: "{@member} はクラスターに加わっていません: {cause}",
	})
	InState = fact.Declare(fact.Kind{
		Code: "member-state", Params: "state",
		English:  "it is {state}",
		Japanese: "状態は {state} です",
	})
	NotJoined = fact.Declare(fact.Kind{
		Code: "not-joined", Params: "member",
		English:        "manager {member} has not joined yet",
		Advice:         "issue a token (futago token join --member {member}) and run futago setup join --token TOKEN on its host",
		Japanese:       "マネージャー {member} はまだ参加していません",
		JapaneseAdvice: "トークンを発行し（futago token join --member {member}）、そのホストで futago setup join --token TOKEN を実行してください",
	})
	ProcessSilent = fact.Declare(fact.Kind{
		Code: "process-silent", Params: "member cause",
		English:        "manager {member} does not answer, but its host does",
		Advice:         "its controller restarts it, or reports there why it cannot (futago status) ({cause})",
		Japanese:       "マネージャー {member} は応答しませんが、ホストは応答しています",
		JapaneseAdvice: "コントローラーが再起動します。できない場合は、そのホストの futago status に理由が表示されます（{cause}）",
	})
	ManagerSilent = fact.Declare(fact.Kind{
		Code: "manager-silent", Params: "member cause",
		English:        "manager {member} does not answer",
		Advice:         "check its host and the network between ({cause})",
		Japanese:       "マネージャー {member} が応答しません",
		JapaneseAdvice: "そのホストと、ホスト間のネットワークを確認してください（{cause}）",
	})
	OldCopy = fact.Declare(fact.Kind{
		Code: "old-copy", Params: "member cause",
		English:  "{@member} runs on an old copy of its data directory and does not lead: {cause}",
		Japanese: "{@member} はデータディレクトリの古いコピーで稼働しているため、リーダーにはなりません: {cause}",
	})
	Unreachable = fact.Declare(fact.Kind{
		Code: "address-unreachable", Params: "member address",
		English:        "{@member} cannot be reached at its published address {address}",
		Advice:         "if that has changed, run futago recover --cluster HOST:PORT on its host",
		Japanese:       "{@member} の公開アドレス {address} に到達できません",
		JapaneseAdvice: "アドレスが変わった場合は、そのホストで futago recover --cluster HOST:PORT を実行してください",
	})
	MixedVersions = fact.Declare(fact.Kind{
		Code: "mixed-versions", Params: "member supported needed",
		English:        "mixed versions",
		Advice:         "upgrade {@member}, which supports only cluster version {supported}; new features need version {needed}",
		Japanese:       "バージョンが混在しています",
		JapaneseAdvice: "クラスターバージョン {supported} までしか対応しない {@member} をアップグレードしてください。新機能にはバージョン {needed} が必要です",
	})
	MixedBuilds = fact.Declare(fact.Kind{
		Code: "mixed-builds", Params: "builds",
		English:  "mixed builds: {builds}",
		Japanese: "ビルドが混在しています: {builds}",
	})
	Build = fact.Declare(fact.Kind{
		Code: "build", Params: "member version",
		English:  "{member} runs {version}",
		Japanese: "{member} は {version} で稼働",
	})
	TrapsLost = fact.Declare(fact.Kind{
		Code: "traps-lost", Params: "member count",
		English:  "manager {member} lost {count} traps since its start because its spool or its disk was full",
		Japanese: "スプールまたはディスクが満杯だったため、マネージャー {member} は起動後に {count} 件のトラップを失いました",
	})
	IntakePaused = fact.Declare(fact.Kind{
		Code:           "intake-paused",
		English:        "traps wait in the spools because disk space is low",
		Advice:         "free some, or run futago purge",
		Japanese:       "ディスクの空きが少ないため、トラップはスプールで待機しています",
		JapaneseAdvice: "空きを増やすか、futago purge を実行してください",
	})
	ClockOff = fact.Declare(fact.Kind{
		Code: "clock-off", Params: "member offset reference",
		English:        "the clock of {@member} is {offset} off from manager {reference}",
		Advice:         "synchronise both with NTP, because copies are matched by arrival time",
		Japanese:       "{@member} の時計がマネージャー {reference} と {offset} ずれています",
		JapaneseAdvice: "重複は受信時刻で照合するため、両方を NTP で同期してください",
	})
	SecretsUnreadable = fact.Declare(fact.Kind{
		Code: "secrets-unreadable", Params: "kind names more",
		English:        "the secrets of {kind} {names}[ and {more} more (futago status -o json lists all)] cannot be opened with this cluster's key, so what needs them fails",
		Advice:         "set them again",
		Japanese:       "{kind} {names}[ ほか {more} 件（futago status -o json ですべて表示）] のシークレットをこのクラスターの鍵で復号できないため、それを使う処理は失敗します",
		JapaneseAdvice: "設定し直してください",
	})
	// These three give a code to the safeguards' own descriptions.
	Suspended = fact.Declare(fact.Kind{
		Code: "suspended", Params: "object cause",
		English:  "{cause}",
		Japanese: "{cause}",
	})
	TaskPanicked = fact.Declare(fact.Kind{
		Code: "task-panicked", Params: "task cause",
		English:  "{cause}",
		Japanese: "{cause}",
	})
	ClockUnconfirmed = fact.Declare(fact.Kind{
		Code: "clock-unconfirmed", Params: "member cause",
		English:  "{cause}",
		Japanese: "{cause}",
	})
)

// The advice about disks.
var (
	LowSpace = fact.Declare(fact.Kind{
		Code: "low-space", Params: "member mib",
		English:        "{@member} has only {mib} MiB of disk space left",
		Advice:         "free some, or run futago purge",
		Japanese:       "{@member} のディスクの空きは残り {mib} MiB です",
		JapaneseAdvice: "空きを増やすか、futago purge を実行してください",
	})
	DiskFilling = fact.Declare(fact.Kind{
		Code: "disk-filling", Params: "member days",
		English:  "days until the disk of {@member} is full, at the recent rate: {days}",
		Japanese: "最近のペースで {@member} のディスクが満杯になるまでの日数: {days}",
	})
	SamplesStalled = fact.Declare(fact.Kind{
		Code: "samples-stalled", Params: "at",
		English:        "the metric history could not store samples at {at}, so those that agents reported then may be missing",
		Advice:         "see the leader's log",
		Japanese:       "{at} にメトリクス履歴がサンプルを保存できなかったため、その時点でエージェントが報告したサンプルが欠けている可能性があります",
		JapaneseAdvice: "リーダーのログを確認してください",
	})
	NoRetention = fact.Declare(fact.Kind{
		Code:           "no-retention",
		English:        "no retention policy is set, so events are kept until the disk is full",
		Advice:         "see futago retention set --help",
		Japanese:       "保持ポリシーが未設定のため、イベントはディスクが満杯になるまで保存されます",
		JapaneseAdvice: "futago retention set --help を参照してください",
	})
)

// AgentsOutdated names the nodes whose agents cannot run some of their checks.
var AgentsOutdated = fact.Declare(fact.Kind{
	Code: "agents-outdated", Params: "nodes count",
	English:        "failed units, RAID, bonds, network mounts and crashes are not watched on {nodes} ({count} in all), because the agent is too old",
	Advice:         "run futago agent upgrade",
	Japanese:       "エージェントが古いため、{nodes}（計 {count} 台）ではユニットの失敗、RAID、ボンド、ネットワークマウント、クラッシュを監視していません",
	JapaneseAdvice: "futago agent upgrade を実行してください",
})

// TargetsMissed names an object that looks for a scrape's listed targets on the monitor's node.
var TargetsMissed = fact.Declare(fact.Kind{
	Code: "targets-missed", Params: "kind name monitor node",
	English:        "{kind} {name} looks for the targets of monitor {monitor} on node {node}, and so misses each target that has a node of its own",
	Advice:         "name those nodes or a scope of them instead; in a query, select monitor_up by the label monitor",
	Japanese:       "{kind} {name} は監視 {monitor} のターゲットをノード {node} で探すため、自分のノードを持つターゲットを見落とします",
	JapaneseAdvice: "代わりにそれらのノードまたはスコープを指定してください。クエリでは monitor_up をラベル monitor で選択してください",
})

// A monitor that was stored before monitors recorded their templates.
var (
	OriginUnknown = fact.Declare(fact.Kind{
		Code: "origin-unknown", Params: "monitor templates",
		English:        "monitor {monitor} fits several templates, so it follows none of them: {templates}",
		Advice:         "run futago monitor edit {monitor}, and give from its template and member, or leave it empty to keep the monitor as your own",
		Japanese:       "監視 {monitor} は複数のテンプレートに該当するため、どれにも追従しません: {templates}",
		JapaneseAdvice: "futago monitor edit {monitor} で from に template と member を指定するか、from の内容を空にして独自の監視にしてください",
	})
)

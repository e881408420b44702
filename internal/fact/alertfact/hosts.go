package alertfact

import "github.com/futago/futago/internal/fact"

// What checks say about systemd units. The argument quoted is the unit's name as one word of a shell.
var (
	UnitFailed = fact.Declare(fact.Kind{
		Code: "unit-has-failed", Params: "unit how quoted",
		English: "{unit} has failed: {how}", Advice: "read its log with journalctl -e -u {quoted}",
		Japanese: "{unit} が失敗しました: {how}", JapaneseAdvice: "journalctl -e -u {quoted} でログを確認してください",
		Brief: "{unit} has failed: {how}", JapaneseBrief: "{unit} が失敗: {how}",
	})
	UnitCrashing = fact.Declare(fact.Kind{
		Code: "unit-keeps-crashing", Params: "unit how quoted",
		English: "{unit} keeps failing and being restarted[: {how}]", Advice: "read its log with journalctl -e -u {quoted}",
		Japanese: "{unit} が失敗と再起動を繰り返しています[: {how}]", JapaneseAdvice: "journalctl -e -u {quoted} でログを確認してください",
		Brief: "{unit} keeps failing[: {how}]", JapaneseBrief: "{unit} が失敗を繰り返しています[: {how}]",
	})
	UnitRunsAgain = fact.Declare(fact.Kind{
		Code: "unit-runs-after-crashes", Params: "unit since how quoted",
		English: "{unit} has run since {since}, after it kept failing[: {how}]", Advice: "read its log with journalctl -e -u {quoted}",
		Japanese: "{unit} は失敗を繰り返した後、{since} から動作しています[: {how}]", JapaneseAdvice: "journalctl -e -u {quoted} でログを確認してください",
		Brief: "{unit} has run since {since}", JapaneseBrief: "{unit} は {since} から動作中",
	})
	UnitStillStarting = fact.Declare(fact.Kind{
		Code: "unit-is-still-starting", Params: "unit since quoted",
		English: "{unit} has been starting since {since}", Advice: "read its log with journalctl -e -u {quoted}",
		Japanese: "{unit} は {since} から起動中のままです", JapaneseAdvice: "journalctl -e -u {quoted} でログを確認してください",
	})
	JobOverdue = fact.Declare(fact.Kind{
		Code: "timer-job-is-overdue", Params: "unit since quoted",
		English: "{unit} has been running since {since}, so its timer cannot start it again", Advice: "see what it waits for with systemctl status {quoted}",
		Japanese: "{unit} が {since} から実行中のため、タイマーは次の実行を開始できません", JapaneseAdvice: "systemctl status {quoted} で何を待っているか確認してください",
		Brief: "{unit} has been running since {since}", JapaneseBrief: "{unit} は {since} から実行中",
	})
	// UnitFaults are the kinds that report a fault of a unit, with their own advice.
	UnitFaults = []*fact.Kind{UnitFailed, UnitCrashing, UnitRunsAgain, UnitStillStarting, JobOverdue}

	UnitStopped = fact.Declare(fact.Kind{
		Code: "unit-is-stopped", Params: "unit",
		English:  "{unit} is not running",
		Japanese: "{unit} は動作していません",
	})
	TriggerStopped = fact.Declare(fact.Kind{
		Code: "unit-trigger-is-stopped", Params: "unit trigger",
		English:  "nothing starts {unit}, because {trigger} is not active",
		Japanese: "{trigger} が有効でないため、{unit} は起動されません",
	})
	UnitMissing = fact.Declare(fact.Kind{
		Code: "no-such-unit", Params: "unit",
		English: "this host has no unit {unit}", Advice: "find its name with systemctl list-unit-files",
		Japanese: "このホストにユニット {unit} はありません", JapaneseAdvice: "systemctl list-unit-files で名前を確認してください",
		Brief: "there is no unit {unit}", JapaneseBrief: "ユニット {unit} がありません",
	})
	UnitIdle = fact.Declare(fact.Kind{
		Code: "unit-is-idle", Params: "unit trigger",
		English:  "{unit} has not failed, and waits for {trigger}",
		Japanese: "{unit} は失敗しておらず、{trigger} による起動を待っています",
	})
	UnitFinished = fact.Declare(fact.Kind{
		Code: "unit-has-finished", Params: "unit",
		English:  "{unit} has run successfully",
		Japanese: "{unit} は正常に完了しました",
	})
	UnitRunning = fact.Declare(fact.Kind{
		Code: "unit-is-running", Params: "unit",
		English:  "{unit} is running now",
		Japanese: "{unit} は実行中です",
	})
	UnitRecovered = fact.Declare(fact.Kind{
		Code: "unit-no-longer-fails", Params: "unit",
		English:  "{unit} is no longer failing",
		Japanese: "{unit} は失敗の状態ではなくなりました",
	})
	UnitCleared = fact.Declare(fact.Kind{
		Code: "unit-failure-cleared", Params: "unit",
		English:  "systemd no longer lists {unit} as failed, but it is not known to have run successfully since",
		Japanese: "systemd は {unit} を失敗として表示しなくなりましたが、その後に正常に実行されたことは確認できていません",
	})
	UnitOfGroup = fact.Declare(fact.Kind{
		Code:     "unit-of-group",
		English:  "a failover group watches this unit",
		Japanese: "このユニットはフェイルオーバーグループが監視しています",
	})
	UnitOfMonitor = fact.Declare(fact.Kind{
		Code: "unit-of-monitor", Params: "monitor",
		English:  "monitor {monitor} watches this unit",
		Japanese: "このユニットは監視 {monitor} が監視しています",
	})
	AlreadyFailed = fact.Declare(fact.Kind{
		Code: "units-already-failed", Params: "units",
		English:  "these units had already failed when monitoring began: {units}",
		Japanese: "監視の開始時に、次のユニットがすでに失敗していました: {units}",
		Brief:    "already failed when monitoring began: {units}", JapaneseBrief: "監視の開始前から失敗: {units}",
	})
	AcceptedUnits = fact.Declare(fact.Kind{
		Code: "units-accepted", Params: "units",
		English:  "accepted as failed, and watched again once repaired: {units}",
		Japanese: "失敗したままで承認済みです。修復後は再び監視します: {units}",
	})
	NoneAlreadyFailed = fact.Declare(fact.Kind{
		Code:     "units-no-longer-already-failed",
		English:  "none of the units that had already failed is left",
		Japanese: "監視の開始前から失敗していたユニットはなくなりました",
	})
)

// How a unit's run has ended.
var (
	ExitedWith = fact.Declare(fact.Kind{
		Code: "exited-with", Params: "code",
		English: "exit code {code}", Japanese: "終了コード {code}",
	})
	KilledBy = fact.Declare(fact.Kind{
		Code: "killed-by", Params: "signal",
		English: "killed by signal {signal}", Japanese: "シグナル {signal} で終了",
	})
	KilledForMemory = fact.Declare(fact.Kind{
		Code:    "killed-for-memory",
		English: "killed for lack of memory", Japanese: "メモリー不足で強制終了",
	})
	UnitTimedOut = fact.Declare(fact.Kind{
		Code:    "unit-timed-out",
		English: "it timed out", Japanese: "タイムアウト",
	})
	UnitResult = fact.Declare(fact.Kind{
		Code: "unit-result", Params: "result",
		English: "systemd reports {result}", Japanese: "systemd の報告は {result}",
	})
)

// What has happened once on a host.
var (
	HostCrashed = fact.Declare(fact.Kind{
		Code: "host-crashed", Params: "at",
		English:  "the host restarted at {at} without shutting down: it has crashed, lost power or been reset",
		Japanese: "ホストがシャットダウンせずに {at} に再起動しました。クラッシュ、電源断、またはリセットが原因です",
		Brief:    "restarted without shutting down", JapaneseBrief: "シャットダウンせずに再起動",
	})
	HostRebooted = fact.Declare(fact.Kind{
		Code: "host-rebooted", Params: "at",
		English:  "the host restarted at {at}",
		Japanese: "ホストが {at} に再起動しました",
	})
	OutOfMemory = fact.Declare(fact.Kind{
		Code: "killed-out-of-memory", Params: "program",
		English:  "the kernel has killed a process[ of {program}] for lack of memory",
		Japanese: "メモリー不足のため、カーネルが[ {program} の]プロセスを強制終了しました",
	})
)

// Storage and links.
var (
	ArrayDegraded = fact.Declare(fact.Kind{
		Code: "array-degraded", Params: "array members",
		English:  "{array} is degraded[, without {members}]",
		Japanese: "{array} が縮退しています[。欠けているメンバー: {members}]",
	})
	ArrayRebuilding = fact.Declare(fact.Kind{
		Code: "array-rebuilding", Params: "array members done",
		English:  "{array} is rebuilding[ {members}][, {done} done]",
		Japanese: "{array} は[ {members} を]再構築中です[（{done} 完了）]",
	})
	ArrayDown = fact.Declare(fact.Kind{
		Code: "array-down", Params: "array state members",
		English:  "{array} is not usable ({state})[, without {members}]",
		Japanese: "{array} は使用できません（{state}）[。欠けているメンバー: {members}]",
	})
	ArrayComplete = fact.Declare(fact.Kind{
		Code: "array-complete", Params: "array",
		English:  "{array} has all its members",
		Japanese: "{array} のメンバーはすべてそろっています",
	})
	PoolDamaged = fact.Declare(fact.Kind{
		Code: "pool-has-data-errors", Params: "pool",
		English: "{pool} has permanent data errors", Advice: "list the damaged files with zpool status -v {pool}, and restore them",
		Japanese: "{pool} に修復できないデータエラーがあります", JapaneseAdvice: "zpool status -v {pool} で破損したファイルを確認し、復元してください",
	})
	BondLinkUnused = fact.Declare(fact.Kind{
		Code: "bond-link-outside-aggregator", Params: "bond link",
		English: "link {link} of {bond} has a carrier, but is not in the active aggregator", Advice: "check the LACP settings of its port on the switch",
		Japanese: "{bond} のリンク {link} は接続されていますが、有効なアグリゲーターに含まれていません", JapaneseAdvice: "スイッチのポートの LACP 設定を確認してください",
	})
	BondLinkDown = fact.Declare(fact.Kind{
		Code: "bond-link-down", Params: "bond link up links",
		English:  "link {link} of {bond} is down, and {up} of {links} are up",
		Japanese: "{bond} のリンク {link} が切れています。{links} 本中 {up} 本が有効です",
	})
	BondLinkUp = fact.Declare(fact.Kind{
		Code: "bond-link-up", Params: "bond link",
		English:  "link {link} of {bond} is up",
		Japanese: "{bond} のリンク {link} は有効です",
	})
	BondLinkGone = fact.Declare(fact.Kind{
		Code: "bond-link-gone", Params: "link",
		English: "link {link} is no longer part of its bond", Advice: "resolve the alert if that is intended",
		Japanese: "リンク {link} がボンドから外れました", JapaneseAdvice: "意図した変更であればアラートを解決してください",
	})
	Unmounted = fact.Declare(fact.Kind{
		Code: "file-system-unmounted", Params: "path",
		English: "file system {path} is no longer mounted", Advice: "mount it, or resolve the alert if that is intended",
		Japanese: "ファイルシステム {path} がマウントされていません", JapaneseAdvice: "マウントするか、意図した変更であればアラートを解決してください",
		Brief: "no longer mounted", JapaneseBrief: "マウントされていません",
	})
	BecameReadOnly = fact.Declare(fact.Kind{
		Code: "file-system-read-only", Params: "path",
		English: "file system {path} has become read-only", Advice: "check the kernel's log, or resolve the alert if that is intended",
		Japanese: "ファイルシステム {path} が読み取り専用になりました", JapaneseAdvice: "カーネルのログを確認するか、意図した変更であればアラートを解決してください",
		Brief: "has become read-only", JapaneseBrief: "読み取り専用になりました",
	})
	FileSystemFailed = fact.Declare(fact.Kind{
		Code: "file-system-failed", Params: "path error",
		English: "file system {path} has failed: {error}", Advice: "read the kernel's log with journalctl -k, and check the disk",
		Japanese: "ファイルシステム {path} に障害が発生しました: {error}", JapaneseAdvice: "journalctl -k でカーネルのログを読み、ディスクを確認してください",
		Brief: "has failed: {error}", JapaneseBrief: "障害: {error}",
	})
	FileSystemErrors = fact.Declare(fact.Kind{
		Code: "file-system-errors", Params: "path",
		English:        "the file system {path} has had errors since the host started",
		Advice:         "read the kernel's log with dmesg, check the disk, and run fsck",
		Japanese:       "ホストの起動以降、ファイルシステム {path} でエラーが発生しています",
		JapaneseAdvice: "dmesg でカーネルログを確認し、ディスクを点検して fsck を実行してください",
	})
	FileSystemStopped = fact.Declare(fact.Kind{
		Code: "file-system-stopped", Params: "path",
		English: "file system {path} has become read-only after an error", Advice: "read the kernel's log with journalctl -k, and check the disk",
		Japanese: "ファイルシステム {path} がエラーの後に読み取り専用になりました", JapaneseAdvice: "journalctl -k でカーネルのログを読み、ディスクを確認してください",
		Brief: "has become read-only", JapaneseBrief: "読み取り専用になりました",
	})
	MountStarting = fact.Declare(fact.Kind{
		Code: "mount-is-starting", Params: "path",
		English:  "the host has yet to mount {path}",
		Japanese: "ホストは {path} のマウントを待っています",
	})
	MountHangs = fact.Declare(fact.Kind{
		Code: "mount-hangs", Params: "path source",
		English:  "{path} hangs, because {source} does not answer",
		Japanese: "{source} が応答しないため、{path} がハングしています",
	})
	MountFails = fact.Declare(fact.Kind{
		Code: "mount-fails", Params: "path source error",
		English:  "{path} from {source} cannot be read: {error}",
		Japanese: "{source} の {path} を読み取れません: {error}",
	})
)

// The programs that use most of a resource.
var (
	Busiest = fact.Declare(fact.Kind{
		Code: "busiest-programs", Params: "programs",
		English:  "used most by {programs}",
		Japanese: "使用量の多いプログラム: {programs}",
	})
	ProgramUses = fact.Declare(fact.Kind{
		Code: "program-uses", Params: "program amount",
		English: "{program} ({amount})", Japanese: "{program}（{amount}）",
	})
)

// Why a check has nothing to say about a host.
var (
	NothingToCheck = fact.Declare(fact.Kind{
		Code:     "nothing-to-check",
		English:  "this host has nothing for this check",
		Japanese: "このホストには、このチェックの対象がありません",
	})
	TooManyMounts = fact.Declare(fact.Kind{
		Code: "too-many-mounts", Params: "limit",
		English:  "only the first {limit} network mounts are checked",
		Japanese: "チェックされるネットワークマウントは最初の {limit} 個だけです",
	})
	AllIgnored = fact.Declare(fact.Kind{
		Code:     "all-items-ignored",
		English:  "all its items are ignored",
		Japanese: "すべての項目が除外されています",
	})
	AgentTooOld = fact.Declare(fact.Kind{
		Code:    "agent-lacks-check",
		English: "the agent is too old for this check", Advice: "upgrade it",
		Japanese: "エージェントが古いため、このチェックを実行できません", JapaneseAdvice: "エージェントを更新してください",
	})
)

func init() {
	advise("already-failed", "List them with systemctl --failed. If they do not matter, resolve this alert to accept them.", "systemctl --failed で確認してください。問題がなければ、このアラートを解決すると承認されます。")
	advise("for-host-crashed", "Read the last lines before the restart with journalctl -b -1 -e, and check the host's power.", "journalctl -b -1 -e で再起動の直前のログを読み、ホストの電源を確認してください。")
	advise("for-out-of-memory", "Check that the program runs again, and read the kernel's report with journalctl -k -g oom.", "プログラムが再び動作しているか確認し、journalctl -k -g oom でカーネルの報告を読んでください。")
	advise("raid", "Find the failed disk with cat /proc/mdstat or zpool status, and replace it. A further failure may lose data.", "cat /proc/mdstat または zpool status で故障したディスクを特定し、交換してください。さらに故障するとデータを失う可能性があります。")
	advise("raid-rebuilding", "Let the rebuild finish, and remove no disk until then.", "再構築が終わるまで待ち、その間はディスクを外さないでください。")
	advise("network-mount", "Check that the file server runs, and that this host can reach it.", "ファイルサーバーが動作していて、このホストから到達できるか確認してください。")
}

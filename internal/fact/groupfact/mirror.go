package groupfact

import "github.com/futago/futago/internal/fact"

// Changes of the record of a mirror.
var (
	MirrorMarked = fact.Declare(fact.Kind{
		Code: "mirror-marked", Params: "host",
		English:  "the copy on host {host} is marked outdated",
		Japanese: "ホスト {host} のコピーを古いコピーとして記録しました",
	})
	MirrorInSync = fact.Declare(fact.Kind{
		Code:     "mirror-in-sync",
		English:  "both copies of the mirror are in sync",
		Japanese: "ミラーの両方のコピーは同期しています",
	})
	MirrorEmptied = fact.Declare(fact.Kind{
		Code: "mirror-emptied", Params: "host",
		English:  "host {host} receives a full copy",
		Japanese: "ホスト {host} に全体をコピーします",
	})
	MirrorLossOrdered = fact.Declare(fact.Kind{
		Code: "mirror-loss-ordered", Params: "by host",
		English:  "{by} accepts the loss of what the copy on host {host} lacks",
		Japanese: "{by} がホスト {host} のコピーにないデータの消失を承認しました",
	})
	MirrorLossAccepted = fact.Declare(fact.Kind{
		Code: "mirror-loss-accepted", Params: "host other",
		English:  "the copy on host {host} is now the current one, and that on host {other} will be overwritten",
		Japanese: "ホスト {host} のコピーを最新とします。ホスト {other} のコピーは上書きされます",
	})
	MirrorLossRefused = fact.Declare(fact.Kind{
		Code: "mirror-loss-refused", Params: "cause",
		English:  "the loss is not accepted: {cause}",
		Japanese: "データの消失は承認されませんでした: {cause}",
	})
	MirrorCurrent = fact.Declare(fact.Kind{
		Code: "mirror-current", Params: "host",
		English:  "host {host} has a current copy",
		Japanese: "ホスト {host} に最新のコピーがあります",
	})
)

// Why a host cannot use its copy of a mirror.
var (
	MirrorOutdated = fact.Declare(fact.Kind{
		Code: "mirror-outdated", Params: "host since",
		English:  "the copy on host {host} has been outdated since {since}",
		Japanese: "ホスト {host} のコピーは {since} から古いままです",
	})
	MirrorLost = fact.Declare(fact.Kind{
		Code: "mirror-lost", Params: "since",
		English:  "the only current copy is gone, with all that was written since {since}",
		Japanese: "唯一の最新コピーが失われました。{since} 以降に書き込まれたデータはありません",
	})
	MirrorReverted = fact.Declare(fact.Kind{
		Code: "mirror-reverted", Params: "host",
		English:  "host {host} has gone back in time or was replaced, so its copy is outdated",
		Japanese: "ホスト {host} は過去の状態に戻されたか交換されたため、そのコピーは古いものです",
	})
	MirrorStalled = fact.Declare(fact.Kind{
		Code: "mirror-stalled", Params: "host",
		English:  "the mirror's disk on host {host} completes no I/O",
		Japanese: "ホスト {host} のミラー用ディスクが I/O を完了しません",
	})
	MirrorUndated = fact.Declare(fact.Kind{
		Code:     "mirror-undated",
		English:  "an unknown time before the mirror was added to the group",
		Japanese: "ミラーをグループに追加する前の不明な時点",
	})
	MirrorUnread = fact.Declare(fact.Kind{
		Code: "mirror-unread", Params: "host",
		English:  "host {host} has not reported its copy yet",
		Japanese: "ホスト {host} はコピーの状態をまだ報告していません",
	})
	MirrorUnusable = fact.Declare(fact.Kind{
		Code: "mirror-unusable", Params: "host cause",
		English:  "host {host} cannot use its copy: {cause}",
		Japanese: "ホスト {host} はコピーを使用できません: {cause}",
	})
	MirrorDisk = fact.Declare(fact.Kind{
		Code: "mirror-disk", Params: "host state",
		English:  "DRBD reports the copy on host {host} as {state}",
		Japanese: "DRBD によると、ホスト {host} のコピーは {state} です",
	})
	MirrorUnproven = fact.Declare(fact.Kind{
		Code: "mirror-unproven", Params: "host",
		English:  "the copy on host {host} is not known to be current until DRBD reaches the other copy",
		Japanese: "DRBD がもう一方のコピーに接続するまで、ホスト {host} のコピーが最新かどうかは不明です",
	})
	MirrorLastCopy = fact.Declare(fact.Kind{
		Code: "mirror-last-copy", Params: "group cause",
		English:  "{cause} (if the other copy is lost for good, see futago groups accept-loss {group})",
		Japanese: "{cause}（もう一方のコピーを復旧できない場合は futago groups accept-loss {group} を参照してください）",
	})
)

// What is wrong with DRBD on a host.
var (
	MirrorSettingWrong = fact.Declare(fact.Kind{
		Code: "mirror-setting-wrong", Params: "place found wanted",
		English:  "{place}: change `{found}` to `{wanted}`",
		Japanese: "{place}: `{found}` を `{wanted}` に変更してください",
	})
	MirrorSettingMissing = fact.Declare(fact.Kind{
		Code: "mirror-setting-missing", Params: "place section wanted",
		English:  "{place}: add `{wanted}` to the resource's {section} section",
		Japanese: "{place}: リソースの {section} セクションに `{wanted}` を追加してください",
	})
	MirrorSettingForbidden = fact.Declare(fact.Kind{
		Code: "mirror-setting-forbidden", Params: "place found",
		English:  "{place}: remove `{found}`",
		Japanese: "{place}: `{found}` を削除してください",
	})
	MirrorNotAdjusted = fact.Declare(fact.Kind{
		Code: "mirror-not-adjusted", Params: "resource wanted",
		English:  "DRBD runs without `{wanted}`: run drbdadm adjust {resource}",
		Japanese: "DRBD は `{wanted}` なしで動作しています。drbdadm adjust {resource} を実行してください",
	})
	MirrorVolumes = fact.Declare(fact.Kind{
		Code: "mirror-volumes", Params: "place",
		English:  "{place}: the resource must have exactly one volume",
		Japanese: "{place}: リソースのボリュームは 1 つだけにしてください",
	})
	MirrorVersion = fact.Declare(fact.Kind{
		Code: "mirror-version", Params: "version",
		English:  "DRBD {version} is loaded, but only 8.4 is supported",
		Japanese: "DRBD {version} がロードされていますが、対応しているのは 8.4 のみです",
	})
)

// The state of a mirror.
var (
	MirrorSuspended = fact.Declare(fact.Kind{
		Code:     "mirror-suspended",
		English:  "I/O waits until the other copy is marked outdated",
		Japanese: "もう一方のコピーが古いと記録されるまで I/O は待機します",
	})
	MirrorResync = fact.Declare(fact.Kind{
		Code: "mirror-resync", Params: "percent",
		English:  "resynchronising, {percent}% in sync",
		Japanese: "再同期中（{percent}% 同期済み）",
	})
	MirrorDisconnected = fact.Declare(fact.Kind{
		Code:     "mirror-disconnected",
		English:  "DRBD is not connected",
		Japanese: "DRBD は接続されていません",
	})
	MirrorProtected = fact.Declare(fact.Kind{
		Code: "mirror-protected", Params: "group host other",
		English:  "the copy on host {host} has served alone, so it is overwritten only after futago groups accept-loss {group} --host {other}",
		Japanese: "ホスト {host} のコピーは単独で使用されたため、futago groups accept-loss {group} --host {other} を実行するまで上書きされません",
	})
	MirrorDiffers = fact.Declare(fact.Kind{
		Code: "mirror-differs", Params: "amount resource",
		English:  "{amount} KiB differ between the copies; to overwrite them on the standby, run drbdadm disconnect {resource} there while the group runs",
		Japanese: "コピー間で {amount} KiB が一致しません。待機系を上書きするには、グループの稼働中に待機系で drbdadm disconnect {resource} を実行してください",
	})
	MirrorUnnoted = fact.Declare(fact.Kind{
		Code: "mirror-unnoted", Params: "host cause",
		English:  "host {host} cannot store the note that protects its copy: {cause}",
		Japanese: "ホスト {host} はコピーを保護するための記録を保存できません: {cause}",
	})
	MirrorDegraded = fact.Declare(fact.Kind{
		Code: "mirror-degraded", Params: "group cause",
		English:  "the mirror of group {group} is degraded: {cause}",
		Japanese: "グループ {group} のミラーは縮退しています: {cause}",
	})
	MirrorRemoved = fact.Declare(fact.Kind{
		Code:     "mirror-removed",
		English:  "the group no longer has a mirror",
		Japanese: "グループのミラーは削除されました",
	})
)

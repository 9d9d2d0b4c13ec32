from ed import *

def doc(n,a,b):
    f=find(n); t=open(f).read()
    if b in t: return
    r=subprocess.run(['/tmp/team/claim',f],capture_output=True,text=True)
    if r.returncode: print(r.stdout); return
    if a not in t: print('MISS',n,a[:40])
    open(f,'w').write(t.replace(a,b,1))
doc('run-nightly-campaigns.md',"The latest campaign's runs with a new or undecided failure are kept in full, and so are the pages and `campaign.jsonl` of all.","The latest campaign's runs with a new or undecided failure are kept in full. So is one run for each failure that the baseline does not accept, from the latest campaign that has one. The pages and `campaign.jsonl` of all campaigns stay, and so do [your own files](../reference/run-directory.md#what-schism-deletes).")
doc('run-nightly-campaigns.md',"If a shard is missing, the merged campaign is *unknown*.","If a shard is missing, the merged campaign is *unknown*. Merge again once it arrives: your notes and reproducers in the destination stay.")
doc('use-containers-and-ssh.md',"Run `./schism clean` while no other run is in progress to remove the rest.","`./schism clean` removes the rest, and leaves runs in progress alone.")
doc('reference/run-directory.md',"## Compatibility","""## What Schism deletes

`clean`, `nightly --keep` and `nightly merge` delete only what Schism can prove that it wrote, and nothing of a run in progress. They follow no symbolic link. Your own files stay, in a run or beside it, and so do the directories that hold them.

| What | The proof |
| --- | --- |
| The files in the table above, and the nodes' logs and certificates | The directory has a `run.json` of Schism's, in a known format. Editing such a file does not protect it. |
| The files in `data/NODE/` | `data/.inventory` lists them. It is written when the nodes have ended, even after `kill -9` of Schism. Without it, the file was last written between the start of the run and 5 s after its last record. |
| A temporary directory `schism-KIND-N/t/` | The marker beside it names that directory, and a process that has ended. |
| A mounted disk | Its type is `fuse.schism`, and the process of its run has ended. |

While a node runs, everything in its data directory counts as the node's.

A run's `.owner` identifies its process. If that ran on another machine or in another container, Schism cannot tell whether it has ended, so `clean` skips the run unless you name it with `--run`.

## Compatibility""")
doc('docs/architecture.md',"- **Packages have no cycles.**","""- **Packages have no cycles.**
- **Files are deleted only through [`Owned`](../results/src/main/java/io/schism/results/spi/file/Owned.java)**, which demands [proof](reference/run-directory.md#what-schism-deletes) that Schism wrote them. Add a new file of a run to `OwnedRun`, or `--keep` leaves it behind.""")
doc('docs/architecture.md',"`ModuleBoundariesTest` and `ArchitectureTest` enforce","`ModuleBoundariesTest`, `ArchitectureTest` and `DeletionTest` enforce")

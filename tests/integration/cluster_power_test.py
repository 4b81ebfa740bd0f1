"""Goal: when all three nodes lose power at once, each starts again and nothing acknowledged is
lost. Method: power_shim.c notes what each node has synced; after kill -9 the rest is dropped or
torn. With flush = "os" the same treatment must lose records, or it would prove nothing."""
import collections
import os
import random
import subprocess

from cluster import Cluster, Load, Member
from reading import read_to_end

ROUNDS = 5


def unsynced_writes(trace):
    """By inode, each as (position, length, size of the file before)."""
    writes, synced = collections.defaultdict(list), collections.defaultdict(int)
    with open(trace, encoding="ascii") as lines:
        for line in lines:
            kind, number, inode, *place = line.split()
            if kind == "write":
                writes[int(inode)].append((int(number), *map(int, place)))
            else:
                synced[int(inode)] = max(synced[int(inode)], int(number))
    return {inode: [each[1:] for each in found if each[0] > max(synced[inode], synced[0])]
            for inode, found in writes.items()}


def drop_unsynced(member, chance):
    """Returns the number of bytes that were not synced."""
    unsynced = unsynced_writes(member.environment["POWER_TRACE"])
    total = 0
    for directory, _, names in os.walk(member.data):
        for path in (os.path.join(directory, name) for name in names):
            lost = unsynced.get(os.stat(path).st_ino)
            if not lost:
                continue
            total += sum(length for _, length, _ in lost)
            # A part of the first write may have reached the disk, and the file's size or not.
            kept = chance.randrange(lost[0][1])
            lost[0] = (lost[0][0] + kept, lost[0][1] - kept, lost[0][2] + kept)
            size = chance.choice((lost[0][2], os.stat(path).st_size))
            with open(path, "r+b") as file:
                for position, length, _ in lost:
                    file.seek(position)
                    file.write(bytes(length))
                file.truncate(size)
    return total


def with_shim():
    members = [Member(number) for number in (1, 2, 3)]
    shim = os.path.join(members[0].directory, "shim.so")
    subprocess.run(["clang-19", "-shared", "-fPIC", "-O1", "-o", shim,
                    "tests/integration/power_shim.c", "-ldl"], check=True)
    for each in members:
        each.environment.update(LD_PRELOAD=shim, POWER_TRACE=f"{each.directory}/trace")
    return members


def cut_power(cluster, chance):
    for each in cluster.members:
        each.process.kill()
    for each in cluster.members:
        each.process.wait()
    return sum(drop_unsynced(each, chance) for each in cluster.members)


def main():
    seed = int.from_bytes(random.randbytes(4), "big")
    print(f"seed {seed}")
    chance = random.Random(seed)
    with Cluster(with_shim()) as cluster:
        cluster.create("t")
        load = Load(cluster.address, "t", 6, size=1000)
        dropped = 0
        for _ in range(ROUNDS):
            load.run_for(0.3 + 1.5 * chance.random())
            dropped += cut_power(cluster, chance)
            cluster.start()
            load.await_progress()
        print(f"{load.finish()} records are there once; {dropped} unsynced bytes were dropped")
        assert dropped > 0
        assert all("unclean election" not in each.log() for each in cluster.members)
    with Cluster(with_shim(), weir_flush="os") as cluster:
        cluster.create("t")
        load = Load(cluster.address, "t", 6)
        load.run_for(0.3)
        acknowledged = load.finish()
        cut_power(cluster, chance)
        cluster.start()
        left = sum(1 for _ in read_to_end(cluster.address, "t", 6))
        print(f'with flush = "os", {acknowledged - left} of {acknowledged} records are lost')
        assert left < acknowledged


main()

"""Usage: shuffle.py COUNT NODE...

Each node produces a share of the integers below COUNT, and sums one residue class of all shares.
Tasks are not retried, so a broken connection fails the job.
"""

import array
import os
import sys

import ray


@ray.remote(max_retries=0)
def produce(numbers):
    return os.environ["NODE_NAME"], array.array("q", numbers)


@ray.remote(max_retries=0)
def add(*parts):
    total = sum(sum(numbers) for _, numbers in parts)
    producers = " ".join(node for node, _ in parts)
    return f"{os.environ['NODE_NAME']} summed {total} from {producers}"


nodes = sys.argv[2:]
share = int(sys.argv[1]) // len(nodes)
ray.init(address="head:6379", _node_ip_address=os.environ["POD_IP"])
sums = []
for residue, consumer in enumerate(nodes):
    parts = []
    for i, producer in enumerate(nodes):
        numbers = range(i * share + residue, (i + 1) * share, len(nodes))
        parts.append(produce.options(resources={producer: 1}).remote(numbers))
    sums.append(add.options(resources={consumer: 1}).remote(*parts))
print("\n".join(ray.get(sums, timeout=120)))

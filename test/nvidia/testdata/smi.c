// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// A stand-in for nvidia-smi, which prints the UUID of each GPU that the process may use.

#include <stdio.h>

int nvmlInit_v2(void);
int nvmlDeviceGetCount_v2(unsigned *count);
int nvmlDeviceGetHandleByIndex_v2(unsigned index, void **device);
int nvmlDeviceGetUUID(void *device, char *uuid, unsigned size);

int main(void) {
  unsigned count;
  if (nvmlInit_v2() != 0 || nvmlDeviceGetCount_v2(&count) != 0) {
    fputs("Failed to initialize NVML\n", stderr);
    return 1;
  }
  for (unsigned index = 0; index < count; index++) {
    void *device;
    char uuid[96];
    if (nvmlDeviceGetHandleByIndex_v2(index, &device) != 0 || nvmlDeviceGetUUID(device, uuid, sizeof uuid) != 0) {
      return 1;
    }
    puts(uuid);
  }
  return 0;
}

// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// A stand-in for libnvidia-ml, with the functions that the device plugin calls. A handle is a GPU's minor number plus one.

#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { SUCCESS = 0, INVALID_ARGUMENT = 2, NOT_SUPPORTED = 3, NOT_FOUND = 6, DRIVER_NOT_LOADED = 9, TIMEOUT = 10 };
enum { MAX_GPUS = 8 };

static const char uuid_format[] = "GPU-00000000-0000-0000-0000-%012u";

static int can_open(const char *path) {
  FILE *file = fopen(path, "r+");
  if (file != NULL) {
    fclose(file);
  }
  return file != NULL;
}

static int is_visible(unsigned minor) {
  char path[32];
  snprintf(path, sizeof path, "/dev/nvidia%u", minor);
  return can_open(path);
}

static unsigned minor_of(void *device) { return (uintptr_t)device - 1; }
static void *handle_of(unsigned minor) { return (void *)(uintptr_t)(minor + 1); }

int nvmlInit_v2(void) { return can_open("/dev/nvidiactl") ? SUCCESS : DRIVER_NOT_LOADED; }
int nvmlShutdown(void) { return SUCCESS; }

const char *nvmlErrorString(int code) { return code == DRIVER_NOT_LOADED ? "Driver Not Loaded" : "Error of the stand-in"; }

int nvmlSystemGetDriverVersion(char *version, unsigned size) {
  snprintf(version, size, "580.0.1");
  return SUCCESS;
}

int nvmlDeviceGetCount_v2(unsigned *count) {
  *count = 0;
  for (unsigned minor = 0; minor < MAX_GPUS; minor++) {
    *count += is_visible(minor);
  }
  return SUCCESS;
}

int nvmlDeviceGetHandleByIndex_v2(unsigned index, void **device) {
  for (unsigned minor = 0; minor < MAX_GPUS; minor++) {
    if (is_visible(minor) && index-- == 0) {
      *device = handle_of(minor);
      return SUCCESS;
    }
  }
  return INVALID_ARGUMENT;
}

int nvmlDeviceGetHandleByUUID(const char *uuid, void **device) {
  unsigned minor;
  if (sscanf(uuid, "GPU-00000000-0000-0000-0000-%u", &minor) != 1 || !is_visible(minor)) {
    return NOT_FOUND;
  }
  *device = handle_of(minor);
  return SUCCESS;
}

int nvmlDeviceGetUUID(void *device, char *uuid, unsigned size) {
  snprintf(uuid, size, uuid_format, minor_of(device));
  return SUCCESS;
}

int nvmlDeviceGetName(void *device, char *name, unsigned size) {
  snprintf(name, size, "Stand-in");
  return SUCCESS;
}

int nvmlDeviceGetMinorNumber(void *device, unsigned *minor) {
  *minor = minor_of(device);
  return SUCCESS;
}

int nvmlDeviceGetIndex(void *device, unsigned *index) { return nvmlDeviceGetMinorNumber(device, index); }

struct pci_info {
  char legacy_bus_id[16];
  unsigned domain, bus, device, device_id, subsystem_id;
  char bus_id[32];
};

int nvmlDeviceGetPciInfo_v3(void *device, struct pci_info *info) {
  memset(info, 0, sizeof *info);
  info->bus = 0xf0 + minor_of(device);
  snprintf(info->bus_id, sizeof info->bus_id, "00000000:%02X:00.0", info->bus);
  return SUCCESS;
}

int nvmlDeviceGetMemoryInfo(void *device, unsigned long long total_free_used[3]) {
  total_free_used[0] = 16ULL << 30;
  total_free_used[1] = total_free_used[0];
  total_free_used[2] = 0;
  return SUCCESS;
}

int nvmlDeviceGetCudaComputeCapability(void *device, int *major, int *minor) {
  *major = 8;
  *minor = 0;
  return SUCCESS;
}

int nvmlDeviceGetTopologyCommonAncestor(void *first, void *second, unsigned *level) {
  *level = 50; // the whole system
  return SUCCESS;
}

int nvmlDeviceGetMigMode(void *device, unsigned *current, unsigned *pending) { return NOT_SUPPORTED; }
int nvmlDeviceGetNvLinkState(void *device, unsigned link, unsigned *active) { return NOT_SUPPORTED; }

int nvmlDeviceIsMigDeviceHandle(void *device, unsigned *is_mig) {
  *is_mig = 0;
  return SUCCESS;
}

int nvmlEventSetCreate(void **set) {
  *set = handle_of(0);
  return SUCCESS;
}

int nvmlEventSetFree(void *set) { return SUCCESS; }
int nvmlDeviceRegisterEvents(void *device, unsigned long long types, void *set) { return SUCCESS; }

int nvmlDeviceGetSupportedEventTypes(void *device, unsigned long long *types) {
  *types = ~0ULL;
  return SUCCESS;
}

int nvmlEventSetWait_v2(void *set, void *event, unsigned milliseconds) {
  usleep(1000 * milliseconds);
  return TIMEOUT;
}
